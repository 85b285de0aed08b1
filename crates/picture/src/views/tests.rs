use lab_core::explain::subjects::Member;
use lab_core::session::Session;
use testkit::Random;

use super::*;
use crate::geometry::Point;
use crate::sheet::{Form, Tone};
use crate::testing::session;

/// The picture's box above a phone's keyboard, on phones, and in windows from 1093×520 to 1920×950.
const SIZES: [(f64, f64); 7] = [
    (390.0, 132.0),
    (320.0, 208.0),
    (390.0, 208.0),
    (390.0, 430.0),
    (711.0, 254.0),
    (888.0, 346.0),
    (1248.0, 550.0),
];

/// Lines that a reader might type. `N` stands for a node, and `C` for a client.
const LINES: [&str; 24] = [
    "crash N",
    "restart",
    "isolate N",
    "heal",
    "pause N",
    "resume N",
    "destroy N",
    "advance 4s",
    "transfer N",
    "set sync-latency N 2500ms",
    "set quota-backend-bytes 30000",
    "etcdctl put name john",
    "etcdctl put /a/rather/long/key/with/many/parts '{\"name\":\"Lily Oliver\",\"age\":15,\"city\":\"Bangalore\"}'",
    "client C etcdctl put 名前 '<b>日本語の値</b>'",
    "client C etcdctl --endpoints=N put colour green &",
    "client C etcdctl get name --rev=2",
    "client C etcdctl watch name &",
    "client C etcdctl lock --ttl=5 door &",
    "client C etcdctl lease grant 60",
    "pause client C",
    "repeat 30 etcdctl --command-timeout=200ms put key$i value",
    "etcdctl compaction 4",
    "etcdctl --endpoints=N snapshot save C.db",
    "etcdctl txn <<'END'\nvalue(\"name\") = \"joe\"\nmod(\"name\") > \"1\"\n\nput name jim\n\n\nEND",
];

fn drawn(session: &Session, view: View, (width, height): (f64, f64)) -> Drawing {
    draw(&session.stage(), &session.views().subject(view), Size { width, height })
}

fn texts(drawing: &Drawing) -> Vec<(Rect, &str, Tone)> {
    let shapes = drawing.back.iter().chain(drawing.front.iter());
    shapes
        .filter_map(|shape| match &shape.form {
            Form::Text(_, area, text) => Some((*area, text.as_str(), shape.tone)),
            Form::Box(..) | Form::Path(..) => None,
        })
        .collect()
}

/// What overlaps, or leaves the box.
fn faults(drawing: &Drawing) -> Vec<String> {
    let layout = drawing.layout.zoomed(1.0 / drawing.zoom);
    let (Size { width, height }, radius) = (layout.size(), layout.radius);
    let disc = |at: Point| Rect::new(at.x, at.y, 0.0, 0.0).inset(-radius * 0.9, -radius * 0.9);
    let mut parts: Vec<(Rect, &str)> = layout.centres().map(|at| (disc(at), "a node")).collect();
    parts.extend(texts(drawing).into_iter().map(|(area, text, _)| (area.inset(0.2, 1.5), text)));
    let mut faults = Vec::new();
    for (place, (area, name)) in parts.iter().enumerate() {
        if !(area.x >= 0.0 && area.y >= 0.0 && area.right() <= width && area.bottom() <= height) {
            faults.push(format!("{name} is outside"));
        }
        let covered = parts[..place].iter().filter(|(other, _)| other.meets(*area));
        faults.extend(covered.map(|(_, other)| format!("{name} covers {other}")));
    }
    faults
}

#[test]
fn nothing_overlaps_whatever_the_reader_types() {
    for seed in 0..42 {
        let mut random = Random::new(seed);
        let nodes = (seed % 7 + 1) as u8;
        let mut session = session(nodes, "");
        let mut typed = Vec::new();
        for _ in 0..14 {
            let node = format!("n{}", random.below(nodes.into()) + 1);
            let line = random.pick(&LINES).replace(" N", &format!(" {node}"));
            let line = line
                .replace("=N", &format!("={node}"))
                .replace(" C", random.pick(&[" b", " c", " john"]));
            // A line that makes no sense now is refused, and changes nothing.
            if session.apply(&line).is_ok() {
                session.advance_while_busy(20_000);
                session.interrupt();
                typed.push(line);
            }
            for view in View::ALL {
                let size = random.pick(&SIZES);
                let faults = faults(&drawn(&session, view, size));
                assert!(
                    faults.is_empty(),
                    "seed {seed}, {view:?} at {size:?}: {faults:?} {typed:#?}"
                );
            }
        }
    }
}

#[test]
fn every_view_has_every_node_and_a_caption() {
    for nodes in 1..=7 {
        let session = session(nodes, "etcdctl put name john");
        for (view, size) in View::ALL.into_iter().flat_map(|view| SIZES.map(|size| (view, size))) {
            let drawing = drawn(&session, view, size);
            assert_eq!(drawing.layout.centres().count(), usize::from(nodes), "{view:?} {size:?}");
            assert!(
                !drawing.caption.text.is_empty() && !drawing.description.is_empty(),
                "{view:?}"
            );
            assert_eq!(faults(&drawing), [""; 0], "{nodes} nodes, {view:?} at {size:?}");
        }
    }
}

#[test]
fn a_document_that_has_just_changed_is_shown_whole() {
    let lily =
        r#"{"name":"Lily Oliver","age":15,"location":"Bangalore","grade":"B","phone":"555-0147"}"#;
    let lines = format!(
        "repeat 6 etcdctl put /people/p$i '{lily}'\netcdctl put /people/lily '{lily}x'\nadvance 1s"
    );
    for size in [(390.0, 208.0), (711.0, 254.0), (888.0, 346.0)] {
        let drawing = drawn(&session(3, &lines), View::Copies, size);
        let shown: String = texts(&drawing).iter().map(|(_, text, _)| *text).collect();
        assert!(shown.matches("555-0147\"}x").count() >= 3, "{size:?}: {shown}");
    }
}

#[test]
fn a_failed_client_is_red_and_a_refused_one_is_not_green() {
    let tone = |lines: &str, start: &str, size| {
        let drawing = drawn(&session(3, lines), View::Cluster, size);
        texts(&drawing).iter().find(|(_, text, _)| text.starts_with(start)).map(|it| it.2)
    };
    for size in SIZES {
        let failed = tone(
            "crash follower\ncrash follower\netcdctl put a 1 &\nadvance 6s",
            "Timed out",
            size,
        );
        assert_eq!(failed, Some(Tone::Bad), "{size:?}");
        assert_eq!(tone(LINES[23], "Refused", size), Some(Tone::Warning), "{size:?}");
    }
}

#[test]
fn each_side_of_a_partition_says_whether_it_has_a_quorum() {
    let drawing = drawn(&session(5, "partition n1 n4 | n2 n3 n5"), View::Cluster, (888.0, 346.0));
    assert_eq!(drawing.description, "n1 and n4; 2 of 5: no quorum; n2, n3 and n5; 3 of 5: quorum");
    let x = |id| drawing.layout.node(id).x;
    assert!(x(1).max(x(4)) < x(2).min(x(3)).min(x(5)));
}

#[test]
fn the_tape_folds_thousands_of_revisions_and_keeps_the_backup_in_sight() {
    let lines = "etcdctl put first 1\netcdctl snapshot save a.db\nrepeat 2000 etcdctl put key$i 1";
    let text = drawn(&session(1, lines), View::History, (888.0, 346.0)).description;
    for part in ["revision 2; first", "revisions 3 to 199", "lose the last 2,000 revisions", "+1,9"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_machine_that_hosts_a_new_member_gets_a_new_lane() {
    let session = session(3, "advance 1s\ncrash n3\nadvance 3s");
    let Subject::Availability(mut past) = session.views().subject(View::Availability) else {
        panic!()
    };
    past.periods.last_mut().unwrap().members[2].0 = Member { id: 77, machine: 3 };
    let size = Size { width: 888.0, height: 346.0 };
    let drawing = draw(&session.stage(), &Subject::Availability(past), size);
    assert!(drawing.description.contains("old n3"), "{}", drawing.description);
    assert_eq!((drawing.layout.centres().count(), faults(&drawing)), (3, vec![]));
}
