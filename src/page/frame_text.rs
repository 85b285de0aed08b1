//! Sentences in an embedded lab: a story with a button *Next*, or a task with a tick.

use catalogue::t;
use lab_core::explain::view::GoalView;
use lab_core::lesson::{Inline, inline};
use yew::prelude::*;

use crate::platform::host;
use picture::icon::{self, icon};

/// A sentence of a story, and the lines that run when it appears.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Beat {
    pub(crate) text: String,
    pub(crate) lines: String,
}

/// Reads a story: paragraphs, with an empty line between them. Lines that start with `$ ` run when the next paragraph
/// appears.
pub(crate) fn read_story(text: &str) -> Vec<Beat> {
    let mut beats = Vec::new();
    let mut beat = Beat::default();
    for line in text.lines().map(str::trim).chain([""]) {
        if let Some(command) = line.strip_prefix("$ ") {
            finish(&mut beat, &mut beats);
            join(&mut beat.lines, command, '\n');
        } else if line.is_empty() {
            finish(&mut beat, &mut beats);
        } else {
            // A heading, or an item of a list, is a sentence, too.
            join(&mut beat.text, line.trim_start_matches(['#', '-', '*', ' ']), ' ');
        }
    }
    if !beat.lines.is_empty() {
        beats.push(beat);
    }
    beats
}

fn finish(beat: &mut Beat, beats: &mut Vec<Beat>) {
    if !beat.text.is_empty() {
        beats.push(std::mem::take(beat));
    }
}

fn join(text: &mut String, more: &str, between: char) {
    if !text.is_empty() {
        text.push(between);
    }
    text.push_str(more);
}

/// Text with code between backticks.
fn sentence(text: &str) -> Html {
    let piece = |piece: Inline<'_>| match piece {
        Inline::Text(text) => html! { { text } },
        Inline::Code(code) => html! { <code>{ code }</code> },
    };
    html! { <>{ for inline(text).map(piece) }</> }
}

#[derive(Properties, PartialEq)]
pub(crate) struct StoryProps {
    pub(crate) text: String,
    /// Place of the sentence, from 1, and number of sentences.
    pub(crate) place: (usize, usize),
    pub(crate) on_next: Callback<()>,
}

/// The sentence of a story, and the button for the next one.
#[component]
pub(crate) fn FrameStory(props: &StoryProps) -> Html {
    let (place, count) = props.place;
    let next = if place < count { t!("embed-story-next") } else { t!("embed-story-restart") };
    html! {
        <div class="frame-text">
            <p role="status">{ sentence(&props.text) }</p>
            if count > 1 {
                <button
                    type="button"
                    class="button"
                    data-kind={(place < count).then_some("first")}
                    onclick={props.on_next.reform(|_| ())}
                >
                    { next }
                </button>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct TaskProps {
    pub(crate) text: String,
    pub(crate) goal: GoalView,
}

/// A task, with a tick once it is done. The embedding page is notified.
#[component]
pub(crate) fn FrameTask(props: &TaskProps) -> Html {
    let is_done = props.goal.reached;
    use_effect_with(is_done, |is_done| {
        if *is_done {
            host::frame_goal_reached();
        }
    });
    html! {
        <div class="frame-text" data-done={is_done.then_some("")}>
            <span class="tick">
                if is_done {
                    { icon(icon::GOOD) }
                }
            </span>
            <p>{ sentence(&props.text) }</p>
            <span class="hidden-text" role="status">
                { if is_done { t!("embed-task-done") } else { String::new() } }
            </span>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn story(text: &str) -> Vec<(String, String)> {
        read_story(text).into_iter().map(|beat| (beat.text, beat.lines)).collect()
    }

    fn beat(text: &str, lines: &str) -> (String, String) {
        (text.to_owned(), lines.to_owned())
    }

    #[test]
    fn reads_paragraphs_with_the_lines_before_them() {
        let text = "# One leader\n\nFive nodes\nagree.\n\n$ crash leader\n$ advance 1s\nIt crashes.\n\n- Done.\n";
        assert_eq!(
            story(text),
            [
                beat("One leader", ""),
                beat("Five nodes agree.", ""),
                beat("It crashes.", "crash leader\nadvance 1s"),
                beat("Done.", ""),
            ]
        );
        assert_eq!(story(&text.replace('\n', "\r\n")), story(text));
    }

    #[test]
    fn runs_lines_without_a_sentence_too() {
        assert_eq!(story("$ crash n1"), [beat("", "crash n1")]);
        assert_eq!(story("Look.\n$ crash n1\nOh."), [beat("Look.", ""), beat("Oh.", "crash n1")]);
        assert!(story("\n \n").is_empty());
    }
}
