//! Renders goals: checklists, problems with a cluster of their own, and incidents.
//!
//! `static/book/goals.js` fills in their state.

use std::fmt::Write as _;

use catalogue::t;
use lab_core::lesson::{ActionData, GoalData, Inline, LessonData, inline};
use script::{Command, parse_line, parse_script};

use super::{buttons_html, copy_button, escape, flags_html, inline_code, listing_html, text_html};
use crate::lesson::Lesson;

/// Renders a box with goals, with hints and solution folded. Each explanation is hidden until its
/// goal is reached. The box of the last guided goal offers to play the whole solution.
pub(crate) fn goals_html(lesson: &Lesson, goals: &[&GoalData], is_last: bool) -> String {
    let data = &lesson.data;
    let is_guided = |goal: &GoalData| goal.start.is_empty();
    let has_guided = goals.iter().any(|goal| is_guided(goal));
    let (mark, heading) = match data.goals.iter().any(is_guided) {
        _ if goals.iter().all(|it| it.diagnosis.is_some()) => {
            (" data-incidents", t!("prose-incident"))
        }
        true if !has_guided => (" data-turn", t!("prose-your-turn")),
        _ => ("", t!("prose-goals")),
    };
    let mut out =
        format!("<section class=\"goals\" data-goals{mark}><h2>{}</h2>\n<ol>\n", escape(&heading));
    goals.iter().for_each(|goal| out.push_str(&goal_html(lesson, goal)));
    out.push_str("</ol>\n");
    if goals.iter().any(|goal| goal.diagnosis.is_some()) {
        let _ =
            writeln!(out, "<p>{}</p>", button("button", "data-draw", &t!("prose-incident-draw")));
    }
    if has_guided {
        let part = data.solution_of(&data.solution, &|it| is_guided(it) && goals.contains(&it));
        let whole = || if is_last { data.solution.clone() } else { Vec::new() };
        out.push_str(&solution_html(&part.unwrap_or_else(whole)));
    }
    if is_last {
        let done = escape(&t!("prose-goals-done"));
        let _ = writeln!(out, "<p class=\"goals-done\" hidden>{done}</p>");
    }
    if data.goals.iter().rfind(|goal| is_guided(goal)).is_some_and(|last| goals.contains(&last)) {
        out.push_str("<div class=\"goals-foot\" id=\"solution-host\"></div>");
    }
    out + "</section>\n"
}

fn goal_html(lesson: &Lesson, goal: &GoalData) -> String {
    let data = &lesson.data;
    let (id, text) = (escape(&goal.id), text_html(&goal.text));
    let mut out = format!("<li data-goal=\"{id}\"><p class=\"goal-text\">{text}</p>");
    if !goal.actions.is_empty() {
        let actions: String = goal.actions.iter().enumerate().map(action_html).collect();
        let _ = write!(out, "<ol class=\"actions\">{actions}</ol>");
    }
    if goal.diagnosis.is_some() {
        out.push_str(&diagnosis_html(lesson, goal));
    } else if !goal.start.is_empty() {
        let label = if data.scored { t!("prose-goal-start") } else { t!("prose-goal-open") };
        let link = format!("<a class=\"button\" href=\"#case={id}\">{}</a>", escape(&label));
        let _ = write!(out, "<p class=\"own-cluster\">{link}</p>");
    }
    out.push_str("<div class=\"goal-note\" role=\"status\"></div>");
    for (at, hint) in goal.hints.iter().enumerate() {
        let summary = if at == 0 { t!("prose-hint") } else { t!("prose-another-hint") };
        let (summary, hint) = (escape(&summary), hint_html(hint));
        let _ = write!(
            out,
            "<details class=\"hint\"><summary>{summary}</summary><p>{hint}</p></details>"
        );
    }
    let solution = own_solution(data, goal);
    if !goal.start.is_empty() {
        out.push_str(&solution_html(&solution));
    }
    let (label, because) = (escape(&t!("prose-goal-reached")), text_html(&goal.because));
    let _ = write!(out, "<p class=\"goal-because\" data-label=\"{label}\" hidden>{because}</p>");
    let mut sources = data.goals.iter().zip(&lesson.sources);
    if let Some((line, shows)) =
        sources.find_map(|(it, source)| source.clue.as_ref().filter(|_| it == goal))
    {
        let clue = text_html(&t!("prose-incident-clue", line, shows));
        let broken = button("link", "data-broken-state", &t!("prose-incident-broken"));
        let _ = write!(out, "<p class=\"goal-after\" hidden><span>{clue}</span> {broken}</p>");
    } else if !goal.tidy.is_empty() {
        let run = format!("data-tidy=\"{}\"", escape(&goal.tidy));
        let tidy = button("button", &run, &t!("prose-action-tidy"));
        let _ = write!(out, "<p class=\"goal-after\" hidden>{tidy}</p>");
    }
    if data.scored {
        let par = solution.iter().filter(|line| is_act(line)).count();
        let _ = write!(out, "<p class=\"goal-score\" data-par=\"{par}\" hidden></p>");
    }
    // A keyboard shortcut past the many elements between a goal and the terminal.
    out + &button("hop", "data-hop", &t!("prose-to-terminal")) + "</li>\n"
}

/// A goal's part of the first solution.
pub(crate) fn own_solution(data: &LessonData, goal: &GoalData) -> Vec<String> {
    data.solution_of(&data.solution, &|it| it.id == goal.id).unwrap_or_default()
}

fn button(class: &str, attributes: &str, label: &str) -> String {
    format!("<button type=\"button\" class=\"{class}\" {attributes}>{}</button>", escape(label))
}

fn action_html((at, action): (usize, &ActionData)) -> String {
    let mut out = format!("<li><span class=\"action-text\">{}</span>", text_html(&action.text));
    out.push_str("<div class=\"action-ways\">");
    if !action.run.is_empty() {
        let run = format!("data-set-up=\"{}\"", escape(&action.run));
        let label = if at == 0 { t!("prose-action-set-up") } else { t!("prose-action-do") };
        out.push_str(&button("button", &run, &label));
    }
    if let Some(fields) = form_fields(&action.line).filter(|_| action.form) {
        let form = format!("data-form=\"{}\"", escape(&serde_json::json!(fields).to_string()));
        out.push_str(&button("button", &form, &t!("prose-action-form")));
    }
    if !action.line.is_empty() {
        let piece = |(text, is_gap)| match is_gap {
            true => format!("<var>{}</var>", escape(text)),
            false => flags_html(text),
        };
        let line: String = pieces(&action.line).map(piece).collect();
        // Commands that the form can run start folded: they are for those who want to type.
        let (kind, open) = (escape(&kind(action)), if action.form { "" } else { " open" });
        let (summary, tip) = (escape(&t!("prose-action-command")), escape(&t!("prose-action-tip")));
        let _ = write!(
            out,
            "<details class=\"action-line\" data-kind=\"{kind}\"{open}><summary>{summary}</summary>\
             <button type=\"button\" class=\"command\" title=\"{tip}\"><code>{line}</code></button></details>"
        );
    }
    out + "</div></li>"
}

/// What a reader learns with a line: its commands and flags, without keys, values and nodes.
fn kind(action: &ActionData) -> String {
    // A transaction's conditions are new each time.
    if action.line.contains(['\'', '|']) {
        return action.line.clone();
    }
    let words: Vec<&str> = action.line.split(' ').collect();
    let mut kind: Vec<&str> = Vec::new();
    for (at, word) in words.iter().enumerate() {
        let is_name = |word: &str| !word.starts_with('-');
        let before = words[..at].iter().copied().rfind(|word| is_name(word));
        let groups =
            ["etcdctl", "etcdutl", "member", "endpoint", "alarm", "snapshot", "lease", "set"];
        if !is_name(word) {
            kind.extend(word.split('=').next());
        } else if before.is_none_or(|before| groups.contains(&before)) {
            kind.push(word);
        }
    }
    kind.join(" ")
}

/// Splits an action's line at each `{NAME}`. The flag says whether a piece is such a name.
pub(crate) fn pieces(line: &str) -> impl Iterator<Item = (&str, bool)> {
    let mut pieces = Vec::new();
    let mut from = 0;
    for (at, _) in line.match_indices('{').filter(|(at, _)| !line[..*at].ends_with('$')) {
        let name = line[at + 1..].split_once('}').map_or("", |(name, _)| name);
        if !name.is_empty() && name.bytes().all(|c| c.is_ascii_uppercase()) {
            pieces.extend([(&line[from..at], false), (name, true)]);
            from = at + name.len() + 2;
        }
    }
    pieces.into_iter().chain([(&line[from..], false)])
}

/// The node's number, the verb, the key and the value with which the form runs this line.
pub(crate) fn form_fields(line: &str) -> Option<[String; 4]> {
    let Command::Etcdctl(etcdctl) = parse_line(line).ok()?.command else { return None };
    let words: Vec<String> = etcdctl.words.iter().map(|word| word.expand(&|_| None)).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let node = words.first()?.strip_prefix("--endpoints=n").filter(|it| it.parse::<u8>().is_ok());
    let fields = match words[usize::from(node.is_some())..] {
        ["put", key, value] => [node.unwrap_or(""), "put", key, value],
        [verb @ ("get" | "del"), key] => [node.unwrap_or(""), verb, key, ""],
        _ => return None,
    };
    Some(fields.map(str::to_owned))
}

/// Renders the form in which the reader names an incident's member and cause.
fn diagnosis_html(lesson: &Lesson, goal: &GoalData) -> String {
    let option = |value: &str, text: &str| {
        format!("<option value=\"{}\">{}</option>", escape(value), escape(text))
    };
    let choose = option("", &t!("prose-incident-choose"));
    // One more than the cluster starts with: an incident can add a member.
    let nodes = (1..=lesson.data.nodes + 1).map(|node| format!("n{node}"));
    let members: String = nodes.map(|node| option(&node, &node)).collect();
    let causes: String = lesson.causes.iter().map(|it| option(&it.id, &it.text)).collect();
    let select = |name: &str, label: String, options: String| {
        let select =
            format!("<select class=\"field\" name=\"{name}\" required>{choose}{options}</select>");
        format!("<label>{} {select}</label>", escape(&label))
    };
    let is_right = |id: &str| goal.diagnosis.as_ref().is_some_and(|it| it.cause == id);
    let cause = lesson.causes.iter().find(|it| is_right(&it.id)).map_or("", |it| &it.text);
    format!(
        "<p class=\"goal-cause\">{}</p><form class=\"diagnose\">{}{}\
         <button type=\"submit\" class=\"button\">{}</button></form>",
        escape(&t!("prose-incident-solved", cause)),
        select("member", t!("prose-incident-member"), members),
        select("cause", t!("prose-incident-cause"), causes),
        escape(&t!("prose-incident-submit")),
    )
}

/// Renders a hint. Each line in it that can be run has a button that plays it.
fn hint_html(hint: &str) -> String {
    inline(hint)
        .map(|piece| match piece {
            Inline::Text(words) => escape(words),
            Inline::Code(code) if is_line(code) => {
                let (line, label) = (escape(code), escape(&t!("prose-run-line", line = code)));
                let tip = escape(&t!("prose-run-line-tip"));
                format!(
                    "{}<span class=\"flag\">&nbsp;<button type=\"button\" class=\"run-line\" \
                     data-line=\"{line}\" aria-label=\"{label}\" title=\"{tip}\"></button></span>",
                    inline_code(code)
                )
            }
            Inline::Code(code) => inline_code(code),
        })
        .collect()
}

/// Whether a piece of code is a line that can be run as it is. `KEY` stands for something else.
pub(crate) fn is_line(code: &str) -> bool {
    let is_name = |word: &str| word.len() > 1 && word.chars().all(|c| c.is_ascii_uppercase());
    !code.split([' ', '=']).any(is_name) && parse_script(code).is_ok_and(|lines| !lines.is_empty())
}

/// Renders a folded solution; nothing if there are no lines.
fn solution_html(lines: &[String]) -> String {
    if lines.is_empty() {
        return String::new();
    }
    let buttons = buttons_html(&[Some(("data-solve", t!("prose-run"))), copy_button()]);
    let (summary, listing) = (escape(&t!("prose-solution")), listing_html(&lines.join("\n")));
    format!(
        "<details class=\"solution\"><summary>{summary}</summary>{buttons}{listing}</details>\n"
    )
}

/// Whether a line does something. The others are comments, or wait.
fn is_act(line: &str) -> bool {
    let waits = ["#", "until ", "advance ", "step", "assert "];
    !line.trim().is_empty() && !waits.iter().any(|word| line.starts_with(word))
}
