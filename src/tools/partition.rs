//! The partition tool: the reader puts every node into a group, or starts from a preset. Then the
//! groups are cut off from each other.

use std::rc::Rc;

use catalogue::{Message, t};
use lab_core::explain::roster::{Outlook, Preset, Roster, partition_line};
use picture::icon::{self, icon};
use picture::words;
use yew::prelude::*;

use crate::app::action::Action;
use crate::platform::dom;

/// Names of the groups.
const GROUPS: [&str; 7] = ["A", "B", "C", "D", "E", "F", "G"];

/// A partition that is being prepared.
#[derive(Clone, Debug, PartialEq)]
struct Plan {
    /// The group of each member, as an index into [`GROUPS`].
    groups: Vec<usize>,
    /// For a preset that is not made of groups: its description and its lines.
    preset: Option<(Message, String)>,
}

impl Plan {
    /// The initial plan, which cuts off a minority.
    fn minority(roster: &Roster) -> Plan {
        let count = roster.ids.len();
        let small = (count.saturating_sub(1) / 2).max(1);
        let groups = (0..count).map(|member| usize::from(member >= small)).collect();
        Plan { groups, preset: None }
    }

    fn from_preset(preset: &Preset, roster: &Roster) -> Plan {
        let group_of = |id: &u8| preset.groups.iter().position(|group| group.contains(id));
        let groups = roster.ids.iter().map(|id| group_of(id).unwrap_or(0)).collect();
        let preset = preset.description.clone().map(|text| (text, preset.lines.clone()));
        Plan { groups, preset }
    }

    /// The members of each group.
    fn members(&self, roster: &Roster) -> Vec<Vec<u8>> {
        let members_of = |group: usize| {
            let members = roster.ids.iter().zip(&self.groups);
            members.filter(|(_, of)| **of == group).map(|(id, _)| *id).collect()
        };
        (0..GROUPS.len()).map(members_of).collect()
    }

    /// The lines that make the partition; empty if there are fewer than two groups.
    fn lines(&self, roster: &Roster) -> String {
        match &self.preset {
            Some((_, lines)) => lines.clone(),
            None => partition_line(&self.members(roster)),
        }
    }
}

/// A change of the plan.
enum PlanChange {
    /// Move a member to a group.
    Move { member: usize, group: usize },
    /// Replace the whole plan.
    Replace(Plan),
}

impl Reducible for Plan {
    type Action = PlanChange;

    fn reduce(self: Rc<Self>, action: PlanChange) -> Rc<Self> {
        let plan = match action {
            PlanChange::Move { member, group } if self.groups.get(member) == Some(&group) => {
                return self;
            }
            PlanChange::Move { member, group } => {
                let mut groups = self.groups.clone();
                if let Some(slot) = groups.get_mut(member) {
                    *slot = group;
                }
                Plan { groups, preset: None }
            }
            PlanChange::Replace(plan) => plan,
        };
        Rc::new(plan)
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct PartitionProps {
    pub(super) roster: Roster,
    pub(super) on_action: Callback<Action>,
}

/// The button and its dialog.
#[component]
pub(super) fn Partition(props: &PartitionProps) -> Html {
    let PartitionProps { roster, on_action } = props;
    let open = use_state(|| false);
    let dialog = use_node_ref();
    {
        let dialog = dialog.clone();
        use_effect_with(*open, move |open| {
            if *open {
                dom::focus_first(&dialog);
            }
        });
    }
    let on_close = {
        let open = open.clone();
        Callback::from(move |()| {
            open.set(false);
            dom::focus("partition-tool");
        })
    };
    let toggle = {
        let open = open.clone();
        move |_| open.set(!*open)
    };
    let onkeydown = {
        let on_close = on_close.clone();
        move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                event.stop_propagation();
                on_close.emit(());
            }
        }
    };
    html! {
        <div class="partition">
            <button
                type="button"
                class="button"
                id="partition-tool"
                aria-expanded={open.to_string()}
                aria-haspopup="dialog"
                disabled={roster.ids.len() < 2}
                onclick={toggle}
            >
                { icon(icon::SPLIT) }
                { t!("tools-partition-open") }
            </button>
            if *open {
                <div
                    ref={dialog}
                    class="partition-panel"
                    role="dialog"
                    aria-label={t!("tools-partition-title")}
                    {onkeydown}
                >
                    // The key resets the plan when the number of members changes.
                    <PartitionForm
                        key={roster.ids.len()}
                        roster={roster.clone()}
                        {on_action}
                        {on_close}
                    />
                </div>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PartitionFormProps {
    roster: Roster,
    on_action: Callback<Action>,
    on_close: Callback<()>,
}

/// The table of groups, what each group can do, and the presets.
#[component]
fn PartitionForm(props: &PartitionFormProps) -> Html {
    let PartitionFormProps { roster, on_action, on_close } = props;
    let plan = use_reducer_eq(|| Plan::minority(roster));
    // Dragging with the mouse paints every cell on the way. A finger scrolls instead.
    let onpointermove = {
        let plan = plan.clone();
        move |event: PointerEvent| {
            let paints = event.pointer_type() == "mouse" && event.buttons() & 1 == 1;
            let cell = paints.then(|| dom::data_under(&event, "data-cell")).flatten();
            if let Some((member, group)) = cell.as_deref().and_then(parse_cell) {
                plan.dispatch(PlanChange::Move { member, group });
            }
        }
    };
    let choose = |member: usize, group: usize| {
        let plan = plan.clone();
        move |_| plan.dispatch(PlanChange::Move { member, group })
    };
    let choose_preset = |preset: &Preset| {
        let (plan, next) = (plan.clone(), Plan::from_preset(preset, roster));
        move |_| plan.dispatch(PlanChange::Replace(next.clone()))
    };
    let lines = plan.lines(roster);
    let apply = {
        let (lines, on_action, on_close) = (lines.clone(), on_action.clone(), on_close.clone());
        move |_| {
            on_close.emit(());
            on_action.emit(Action::Run(lines.clone()));
        }
    };
    let groups = || GROUPS.iter().copied().take(roster.ids.len()).enumerate();
    html! {
        <>
            <div class="partition-rows" {onpointermove}>
                for (member, id) in roster.ids.iter().copied().enumerate() {
                    <fieldset key={id} class="partition-row">
                        <legend>{ words::node(id) }</legend>
                        for (group, letter) in groups() {
                            <label data-cell={format!("{member} {group}")}>
                                <input
                                    type="radio"
                                    name={format!("group-{}", words::node(id))}
                                    checked={plan.groups.get(member) == Some(&group)}
                                    onchange={choose(member, group)}
                                />
                                <span>{ letter }</span>
                            </label>
                        }
                    </fieldset>
                }
            </div>
            { outlooks(&plan, roster) }
            <div class="partition-presets" role="group" aria-label={t!("tools-presets")}>
                for preset in roster.presets() {
                    <button
                        key={preset.name.id()}
                        type="button"
                        class="button"
                        onclick={choose_preset(&preset)}
                    >
                        { preset.name.to_string() }
                    </button>
                }
            </div>
            <code class="partition-line">
                if lines.is_empty() {
                    { t!("tools-partition-too-few-groups") }
                } else {
                    { &lines }
                }
            </code>
            <div class="partition-foot">
                <button
                    type="button"
                    class="button"
                    data-kind="first"
                    disabled={lines.is_empty()}
                    onclick={apply}
                >
                    { t!("tools-partition-apply") }
                </button>
                <button type="button" class="button" onclick={on_close.reform(|_| ())}>
                    { t!("tools-partition-cancel") }
                </button>
            </div>
        </>
    }
}

/// Whether each group has a quorum.
fn outlooks(plan: &Plan, roster: &Roster) -> Html {
    if let Some((description, _)) = &plan.preset {
        return html! { <p class="outlooks" role="status">{ description.to_string() }</p> };
    }
    let outlook = |(group, letter): (Vec<u8>, &str)| {
        let Outlook { voters, of, quorum } = roster.outlook(&group);
        let text = if quorum {
            t!("tools-partition-quorum", group = letter, voters, of)
        } else {
            t!("tools-partition-no-quorum", group = letter, voters, of)
        };
        html! {
            <li key={letter} data-quorum={quorum.to_string()}>
                { icon(if quorum { icon::GOOD } else { icon::BAD }) }
                { text }
            </li>
        }
    };
    let groups = plan.members(roster).into_iter().zip(GROUPS);
    html! {
        <div role="status">
            <ul class="outlooks">
                { for groups.filter(|(group, _)| !group.is_empty()).map(outlook) }
            </ul>
        </div>
    }
}

/// Parses a cell's `data-cell`: the member and the group.
fn parse_cell(text: &str) -> Option<(usize, usize)> {
    let (member, group) = text.split_once(' ')?;
    Some((member.parse().ok()?, group.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn roster(count: u8) -> Roster {
        let mut roster = Roster::default();
        roster.ids = (1..=count).collect();
        roster
    }

    #[test]
    fn turns_groups_into_a_line() {
        let line = |groups: &[usize]| {
            let plan = Plan { groups: groups.to_vec(), preset: None };
            plan.lines(&roster(groups.len() as u8))
        };
        assert_eq!(line(&[0, 0, 1, 1, 1]), "partition n1 n2 | n3 n4 n5");
        assert_eq!(line(&[2, 0, 1]), "partition n2 | n3 | n1");
        assert_eq!(line(&[1, 1]), "");
    }

    #[test]
    fn cuts_off_a_minority_at_first() {
        let first = |count: u8| Plan::minority(&roster(count)).groups;
        assert_eq!(first(5), [0, 0, 1, 1, 1]);
        assert_eq!(first(2), [0, 1]);
        assert_eq!(first(4), [0, 1, 1, 1]);
    }
}
