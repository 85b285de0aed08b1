//! The bar that shows a lesson's current goal.

use catalogue::t;
use lab_core::explain::view::GoalView;
use lab_core::lesson::{Inline, inline};
use web_sys::Element;
use yew::prelude::*;

use crate::page::Lesson;
use crate::platform::prose;

#[derive(Properties, PartialEq)]
pub(crate) struct CurrentGoalProps {
    pub(crate) lesson: Lesson,
    pub(crate) goals: Vec<GoalView>,
    /// The goal whose own cluster is open.
    pub(crate) case: Option<String>,
    /// Whether a panel covers the text.
    pub(crate) covered: bool,
}

/// The next goal in one line. A click scrolls to it in the text, or shows all of it if a panel
/// covers the text.
#[component]
pub(crate) fn CurrentGoal(props: &CurrentGoalProps) -> Html {
    let CurrentGoalProps { lesson, goals, case, covered } = props;
    let covered = *covered;
    let unfolded = use_state(|| true);
    let is_reached = |id: &str| goals.iter().any(|goal| goal.id == id && goal.reached);
    let reached = lesson.goals.iter().filter(|goal| is_reached(&goal.id)).count();
    // A goal with a cluster of its own is the only one that can be reached now.
    let own = case.as_ref().and_then(|case| lesson.goals.iter().find(|goal| goal.id == *case));
    let solved = own.filter(|goal| is_reached(&goal.id));
    let next = own.or_else(|| lesson.goals.iter().find(|goal| !is_reached(&goal.id)));
    let next = next.filter(|_| solved.is_none());
    {
        // The solved goal explains what happened.
        let unfolded = unfolded.clone();
        use_effect_with(solved.is_some(), move |is_solved| {
            if *is_solved {
                unfolded.set(true);
            }
        });
    }
    let count = match own {
        Some(_) => None,
        None => Some(t!("current-goal-count", reached, count = lesson.goals.len())),
    };
    let (selector, text) = match (next, solved) {
        (Some(goal), _) => (format!("[data-goal=\"{}\"]", goal.id), goal.text.clone()),
        (None, Some(goal)) => (
            format!("[data-goal=\"{}\"]", goal.id),
            t!("current-goal-solved", because = goal.because),
        ),
        (None, None) if lesson.goals.is_empty() => return Html::default(),
        (None, None) => ("[data-goals]".to_owned(), t!("current-goal-all-reached")),
    };
    let is_unfolded = covered && *unfolded;
    // The text that explains it is covered, too.
    let last = goals.iter().filter(|goal| goal.reached).max_by_key(|goal| goal.seq);
    let last = last.filter(|_| is_unfolded && own.is_none());
    let because = last.and_then(|last| lesson.goals.iter().find(|goal| goal.id == last.id));
    let onclick = move |_| {
        if covered {
            unfolded.set(!*unfolded);
        } else {
            prose::show(&selector);
        }
    };
    html! {
        <div class="goal-bar">
            // With a key, the element is new for each goal, and its animation starts again.
            <button
                key={reached}
                type="button"
                class="current-goal"
                data-moved={(reached > 0).then_some("")}
                data-done={next.is_none().then_some("")}
                aria-expanded={covered.then(|| is_unfolded.to_string())}
                {onclick}
            >
                if let Some(count) = count {
                    <span class="current-goal-count">{ count }</span>
                }
                <span>
                    { for inline(&text).map(piece) }
                    if let Some(goal) = because {
                        <small data-label={t!("goal-last")}>{ for inline(&goal.because).map(piece) }</small>
                    }
                </span>
            </button>
            { solved.and_then(|goal| next_cluster(lesson, &goal.id)).unwrap_or_default() }
        </div>
    }
}

/// A link to the next goal that has a cluster of its own. A panel may cover the link in the text.
fn next_cluster(lesson: &Lesson, solved: &str) -> Option<Html> {
    let mut later = lesson.goals.iter().skip_while(|goal| goal.id != solved).skip(1);
    let next = later.find(|goal| !goal.start.is_empty())?;
    let href = format!("#case={}", next.id);
    Some(html! { <a class="button" {href}>{ t!("current-goal-next-cluster") }</a> })
}

/// A part of a goal's text.
fn piece(piece: Inline<'_>) -> Html {
    match piece {
        Inline::Text(text) => html! { { text } },
        Inline::Code(code) => {
            // A flag is never broken after its dashes.
            let word = |word: &str| match word.starts_with('-') {
                true => html! { <span class="flag">{ word }</span> },
                false => html! { { word } },
            };
            html! {
                <code>
                    for (place, part) in code.split(' ').enumerate() {
                        if place > 0 {
                            { " " }
                        }
                        { word(part) }
                    }
                </code>
            }
        }
    }
}

/// Draws into an element outside the lab, if the page has it.
pub(crate) fn portal(host: Option<Element>, html: Html) -> Html {
    host.map(|host| create_portal(html, host)).unwrap_or_default()
}
