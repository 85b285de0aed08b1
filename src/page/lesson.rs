//! Reads a lesson from the JSON that the build writes into its page.

use std::rc::Rc;

use lab_core::explain::subjects::View;
use lab_core::lesson::{
    ActionData, Diagnosis, Edition, GoalData, GoalKind, LessonData, LessonLink, MissData, Release,
    Versions,
};

use super::Lesson;
use crate::platform::json::Json;

/// The lesson; `None` if it has no ID.
pub(super) fn read(json: &Json) -> Option<Lesson> {
    let mut goals = Vec::new();
    for json in json.list("goals") {
        goals.push(goal(&json));
    }
    let lesson = LessonData {
        edition: if text(json, "edition") == "First" { Edition::First } else { Edition::Second },
        id: text(json, "id"),
        number: number(json, "number") as u32,
        title: text(json, "title"),
        summary: text(json, "summary"),
        minutes: number(json, "minutes") as u32,
        nodes: number(json, "nodes") as u8,
        seed: number(json, "seed"),
        etcd: Release::named(&text(json, "etcd")).unwrap_or(Release::NEWEST),
        setup: text(json, "setup"),
        goals,
        // `static/book/book.js` asks the questions.
        predictions: Vec::new(),
        solution: json.texts("solution"),
        panels: json.texts("panels"),
        view: View::named(&text(json, "view")).unwrap_or_default(),
        simple: json.flag("simple"),
        covered: json.flag("covered"),
        scored: json.flag("scored"),
        commands: json.texts("commands"),
        versions: json
            .field("versions")
            .map(|it| Versions { current: text(&it, "current"), first: text(&it, "first") })
            .unwrap_or_default(),
        earlier: Vec::new(),
        previous: link(json, "previous"),
        next: link(json, "next"),
    };
    if lesson.id.is_empty() { None } else { Some(Lesson(Rc::new(lesson))) }
}

fn goal(json: &Json) -> GoalData {
    let mut goal = GoalData {
        id: text(json, "id"),
        kind: if text(json, "kind") == "keep" { GoalKind::Keep } else { GoalKind::Reach },
        predicate: text(json, "predicate"),
        start: text(json, "start"),
        view: View::named(&text(json, "view")),
        commands: json.texts("commands"),
        diagnosis: json.field("diagnosis").map(|json| Diagnosis {
            member: text(&json, "member"),
            cause: text(&json, "cause"),
            causes: json.texts("causes"),
            draw: json.list("draw").iter().map(Json::as_texts).collect(),
        }),
        harm: text(json, "harm"),
        // The texts are in the HTML.
        ..GoalData::default()
    };
    for json in &json.list("actions") {
        goal.actions.push(ActionData {
            text: String::new(),
            line: text(json, "line"),
            form: json.flag("form"),
            run: text(json, "run"),
            done: text(json, "done"),
            caption: text(json, "caption"),
            miss: text(json, "miss"),
        });
    }
    for json in &json.list("misses") {
        let (when, lost) = (text(json, "when"), json.flag("lost"));
        goal.misses.push(MissData { when, text: text(json, "text"), lost });
    }
    goal
}

fn link(json: &Json, name: &str) -> Option<LessonLink> {
    let json = &json.field(name)?;
    Some(LessonLink { id: text(json, "id"), title: text(json, "title") })
}

fn text(json: &Json, name: &str) -> String {
    json.text(name).unwrap_or_default()
}

fn number(json: &Json, name: &str) -> u64 {
    json.number(name).unwrap_or_default()
}
