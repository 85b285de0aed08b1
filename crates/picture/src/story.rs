//! The story on the home page: what just happened in one sentence, and one button that makes the
//! next thing happen.

use lab_core::explain::view::{Condition, NodeView, Role, StageView};
use lab_core::session::Opening;
use yew::prelude::*;

use crate::words;

/// The cluster of the story. It starts just before the first election.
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
    text: String,
    /// Small print.
    note: Option<&'static str>,
    next: Next,
}

/// What the button does.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Next {
    /// Nothing: the cluster is about to act. The text says what to watch.
    Watch(String),
    /// It runs a line.
    Run { label: String, line: String },
    /// The story is over.
    End,
}

/// CheckQuorum is off in the story. Otherwise the old leader would step down before it is noticed.
const TWO_LEADERS: &str = "Real etcd makes the old leader step down after a second or two \
    (CheckQuorum). Here that is off, so that you can see both.";

/// The moment that the cluster is in. `last_line` is the last line that the reader ran.
pub fn beat(stage: &StageView, last_line: Option<&str>) -> Beat {
    let mut leaders: Vec<&NodeView> = stage.nodes.iter().filter(|node| leads(node)).collect();
    leaders.sort_by_key(|node| node.term);
    let down = stage.nodes.iter().find(|node| node.condition == Condition::Crashed);
    let candidates = stage
        .nodes
        .iter()
        .filter(|node| matches!(node.role, Role::Candidate | Role::PreCandidate) && runs(node));
    let votes = |node: &NodeView| node.votes.as_ref().map_or(0, |votes| votes.granted.len());
    let asks = candidates.max_by_key(|node| (node.term, votes(node)));
    let is_cut = !stage.groups.is_empty();
    let name = |id| words::node(id);
    match (leaders.as_slice(), stage.leader) {
        ([.., _, new], Some(_)) if is_cut => Beat {
            note: Some(TWO_LEADERS),
            ..run(
                format!("Two leaders. Only {} can still save data.", name(new.id)),
                "Heal the network",
                "heal".to_owned(),
            )
        },
        ([old, _, ..], _) => watch(format!(
            "The network works again. {} is about to hear of the newer leader.",
            name(old.id)
        )),
        (_, None) if let Some(node) = asks => Beat {
            next: Next::Watch(format!("{} votes win", stage.quorum.quorum)),
            ..watch(format!("{} asks the others for their votes.", name(node.id)))
        },
        ([old], None) if is_cut => watch(format!(
            "The network is cut. {} still leads, but most nodes can’t hear it.",
            name(old.id)
        )),
        (_, None) => watch(match down {
            Some(node) => format!("{} is silent. Whose timer runs out first?", name(node.id)),
            None => "No leader yet. Whose timer runs out first?".to_owned(),
        }),
        (_, Some(_)) if is_cut => run(
            "The network is cut, and most nodes still hear the leader.".to_owned(),
            "Heal the network",
            "heal".to_owned(),
        ),
        (_, Some(leader)) => with_leader(stage, name(leader), down, last_line),
    }
}

/// A beat with a leader that every running node can hear.
fn with_leader(
    stage: &StageView,
    leader: String,
    down: Option<&NodeView>,
    last_line: Option<&str>,
) -> Beat {
    let verb = last_line.and_then(|line| line.split(' ').next());
    match (down.map(|node| words::node(node.id)), verb) {
        (Some(down), _) => run(
            format!("{leader} leads now. Nothing was lost."),
            &format!("Bring {down} back"),
            format!("restart {down}"),
        ),
        (None, Some("heal")) => Beat {
            text: "One leader again. The old one gave up at once.".to_owned(),
            note: None,
            next: Next::End,
        },
        (None, Some("restart" | "start")) => {
            run(format!("All nodes follow {leader} again."), "Cut the network", partition(stage))
        }
        (None, _) => run(
            format!("{leader} leads. Its heartbeats keep the others quiet."),
            &format!("Crash {leader}"),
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

fn watch(text: String) -> Beat {
    Beat { text, note: None, next: Next::Watch("Watch the rings".to_owned()) }
}

fn run(text: String, label: &str, line: String) -> Beat {
    Beat { text, note: None, next: Next::Run { label: label.to_owned(), line } }
}

/// Cuts off the leader, with the next node in the ring.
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

#[derive(Properties, PartialEq)]
pub struct StoryProps {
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

#[component]
pub fn Story(props: &StoryProps) -> Html {
    let StoryProps { beat, playing, lessons, on_action } = props;
    html! {
        <div class="story">
            <p class="story-text" role="status">{ &beat.text }</p>
            <div class="story-acts">
                { match &beat.next {
                    Next::Watch(_) if !playing => html! {
                        <button
                            type="button"
                            class="button"
                            data-kind="first"
                            onclick={on_action.reform(|_| StoryAction::Play)}
                        >
                            { "Start" }
                        </button>
                    },
                    Next::Watch(what) => html! { <span class="story-watch">{ what }</span> },
                    Next::Run { label, line } => {
                        let line = line.clone();
                        html! {
                            <button
                                type="button"
                                class="button"
                                data-kind="first"
                                onclick={on_action.reform(move |_| StoryAction::Run(line.clone()))}
                            >
                                { label }
                            </button>
                        }
                    }
                    Next::End => end(lessons.clone(), on_action),
                } }
            </div>
            <p class="story-note">{ beat.note }</p>
        </div>
    }
}

/// The way to the lessons, and back to the beginning.
fn end((address, text): (String, String), on_action: &Callback<StoryAction>) -> Html {
    html! {
        <>
            <a class="button" data-kind="first" href={address}>{ text }</a>
            <button type="button" class="button" onclick={on_action.reform(|_| StoryAction::Reset)}>
                { "Play it again" }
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
        let texts: Vec<&str> = told.iter().map(|beat| beat.text.as_str()).collect();
        assert_eq!(presses, 4, "{texts:#?}");
        assert_eq!(told.last().map(|beat| &beat.next), Some(&Next::End), "{texts:#?}");
        for part in ["No leader yet", "asks the others", "is silent", "Two leaders", "One leader"] {
            assert!(texts.iter().any(|text| text.contains(part)), "{part}: {texts:#?}");
        }
        assert!(session.stage().rules_off.is_empty(), "still Raft");
    }
}
