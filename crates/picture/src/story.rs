//! The story on the home page: what just happened in one sentence, and one button that makes the
//! next thing happen.

use catalogue::{Message, msg, t};
use lab_core::explain::view::{Condition, NodeView, Role, StageView};
use lab_core::session::Opening;
use yew::prelude::*;

use crate::words;

/// The cluster of the story. It starts just before the first election.
///
/// CheckQuorum is off, or the old leader would step down before the reader sees two leaders.
pub fn opening() -> Opening {
    let setup = "set latency 15ms\nset check-quorum off\nadvance 600ms".to_owned();
    Opening { nodes: 5, seed: 1, setup, ..Opening::default() }
}

/// An action of the reader in the story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoryAction {
    /// Let time run.
    Play,
    /// Run a line.
    Run(String),
    /// Start the story again.
    Reset,
}

/// One moment of the story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Beat {
    text: Message,
    /// Small print below the button.
    note: Option<Message>,
    next: Next,
}

/// The next step of the story.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Next {
    /// The cluster is about to act, and a hint says what to watch.
    Watch(Message),
    /// The button runs a line.
    Run { label: Message, line: String },
    /// The story is over.
    End,
}

/// The beat for the cluster's current state. `last_line` is the last line that the reader ran.
pub fn beat(stage: &StageView, last_line: Option<&str>) -> Beat {
    let mut leaders: Vec<&NodeView> = stage.nodes.iter().filter(|node| leads(node)).collect();
    sim::sort_by_key(&mut leaders, |node| node.term);
    let down = stage.nodes.iter().find(|node| node.condition == Condition::Crashed);
    let candidates = stage
        .nodes
        .iter()
        .filter(|node| matches!(node.role, Role::Candidate | Role::PreCandidate) && runs(node));
    let votes = |node: &NodeView| node.votes.as_ref().map_or(0, |votes| votes.granted.len());
    let asks = candidates.max_by_key(|node| (node.term, votes(node)));
    let is_cut = !stage.groups.is_empty();
    let name = words::node;
    let heal = |text| run(text, msg!("home-story-heal"), "heal".to_owned());
    match (leaders.as_slice(), stage.leader) {
        ([.., _, new], Some(_)) if is_cut => Beat {
            note: Some(msg!("home-story-check-quorum")),
            ..heal(msg!("home-story-two-leaders", node = name(new.id)))
        },
        ([old, _, ..], _) => watch(msg!("home-story-healing", node = name(old.id))),
        (_, None) if let Some(node) = asks => Beat {
            text: msg!("home-story-election", node = name(node.id)),
            note: None,
            next: Next::Watch(msg!("home-story-watch-votes", count = stage.quorum.quorum)),
        },
        ([old], None) if is_cut => watch(msg!("home-story-leader-cut-off", node = name(old.id))),
        (_, None) => watch(match down {
            Some(node) => msg!("home-story-crashed", node = name(node.id)),
            None => msg!("home-story-no-leader"),
        }),
        (_, Some(_)) if is_cut => heal(msg!("home-story-minority-cut-off")),
        (_, Some(leader)) => with_leader(stage, &name(leader), down, last_line),
    }
}

/// A beat with a leader that every running node can hear.
fn with_leader(
    stage: &StageView,
    leader: &str,
    down: Option<&NodeView>,
    last_line: Option<&str>,
) -> Beat {
    let command = last_line.and_then(|line| line.split(' ').next());
    match (down.map(|node| words::node(node.id)), command) {
        (Some(down), _) => run(
            msg!("home-story-new-leader", node = leader),
            msg!("home-story-restart", node = down),
            format!("restart {down}"),
        ),
        (None, Some("heal")) => {
            Beat { text: msg!("home-story-healed"), note: None, next: Next::End }
        }
        (None, Some("restart" | "start")) => run(
            msg!("home-story-restarted", node = leader),
            msg!("home-story-cut"),
            partition(stage),
        ),
        (None, _) => run(
            msg!("home-story-leader", node = leader),
            msg!("home-story-crash", node = leader),
            format!("crash {leader}"),
        ),
    }
}

fn runs(node: &NodeView) -> bool {
    node.condition == Condition::Running
}

fn leads(node: &NodeView) -> bool {
    node.role == Role::Leader && runs(node)
}

fn watch(text: Message) -> Beat {
    Beat { text, note: None, next: Next::Watch(msg!("home-story-watch-rings")) }
}

fn run(text: Message, label: Message, line: String) -> Beat {
    Beat { text, note: None, next: Next::Run { label, line } }
}

/// The line that cuts off the leader and its neighbour from the other nodes.
fn partition(stage: &StageView) -> String {
    let ids: Vec<u8> = stage.nodes.iter().map(|node| node.id).collect();
    let leader = ids.iter().position(|id| Some(*id) == stage.leader).unwrap_or(0);
    let next = (leader + 1) % ids.len().max(1);
    let side = |is_cut_off: bool| {
        let ids = ids.iter().enumerate();
        let side = ids.filter(|(place, _)| [leader, next].contains(place) == is_cut_off);
        side.map(|(_, id)| words::node(*id)).collect::<Vec<_>>().join(" ")
    };
    format!("partition {} | {}", side(true), side(false))
}

/// Properties of [`Story`].
#[derive(Properties, PartialEq)]
pub struct StoryProps {
    /// The current moment of the story.
    pub beat: Beat,
    /// Whether time runs. It starts paused for readers who prefer reduced motion.
    pub playing: bool,
    /// Address and text of the link to the lessons.
    #[prop_or_default]
    pub lessons: (String, String),
    /// Called when the reader presses a button.
    #[prop_or_default]
    pub on_action: Callback<StoryAction>,
}

/// The story's current sentence and its button.
#[component]
pub fn Story(props: &StoryProps) -> Html {
    let StoryProps { beat, playing, lessons, on_action } = props;
    html! {
        <div class="story">
            <p class="story-text" role="status">{ beat.text.to_string() }</p>
            <div class="story-acts">
                { match &beat.next {
                    Next::Watch(_) if !playing => html! {
                        <button
                            type="button"
                            class="button"
                            data-kind="first"
                            onclick={on_action.reform(|_| StoryAction::Play)}
                        >
                            { t!("home-story-start") }
                        </button>
                    },
                    Next::Watch(what) => html! {
                        <span class="story-watch">{ what.to_string() }</span>
                    },
                    Next::Run { label, line } => {
                        let line = line.clone();
                        html! {
                            <button
                                type="button"
                                class="button"
                                data-kind="first"
                                onclick={on_action.reform(move |_| StoryAction::Run(line.clone()))}
                            >
                                { label.to_string() }
                            </button>
                        }
                    }
                    Next::End => end(lessons.clone(), on_action),
                } }
            </div>
            <p class="story-note">{ beat.note.as_ref().map(Message::to_string) }</p>
        </div>
    }
}

/// A link to the lessons, and a button that restarts the story.
fn end((address, text): (String, String), on_action: &Callback<StoryAction>) -> Html {
    html! {
        <>
            <a class="button" data-kind="first" href={address}>{ text }</a>
            <button type="button" class="button" onclick={on_action.reform(|_| StoryAction::Reset)}>
                { t!("home-story-again") }
            </button>
        </>
    }
}

#[cfg(test)]
mod tests {
    use lab_core::session::{Progress, Session};

    use super::*;

    #[test]
    fn shows_an_election_two_leaders_and_a_repair_in_four_presses() {
        let mut session = Session::new(opening()).unwrap();
        let mut told: Vec<Beat> = Vec::new();
        let mut presses = 0;
        let start = session.now_micros();
        for passed in 1..=2_000 {
            while session.advance(start + passed * 10_000, 1_000) == Progress::Pending {}
            let beat = beat(&session.stage(), session.undoes());
            if told.last() != Some(&beat) {
                told.push(beat.clone());
            }
            match &beat.next {
                Next::Watch(_) => {}
                Next::Run { line, .. } => {
                    session.act(line).unwrap();
                    presses += 1;
                }
                Next::End => break,
            }
        }
        let texts: Vec<String> = told.iter().map(|beat| beat.text.to_string()).collect();
        assert_eq!(presses, 4, "{texts:#?}");
        assert_eq!(told.last().map(|beat| &beat.next), Some(&Next::End), "{texts:#?}");
        for part in ["No leader yet", "asks the others", "is silent", "Two leaders", "One leader"] {
            assert!(texts.iter().any(|text| text.contains(part)), "{part}: {texts:#?}");
        }
        assert!(session.stage().rules_off.is_empty(), "still Raft");
    }
}
