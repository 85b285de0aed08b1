//! The two-majorities widget: the reader picks the nodes that store a write, and those that vote.

use std::cell::RefCell;
use std::rc::Rc;

use catalogue::t;
use widgets::majorities::compare;

use crate::dom::{El, Slider, button, el};

const NODES_MIN: u8 = 3;
const NODES_MAX: u8 = 7;

struct Panel {
    size: Slider,
    /// For each group, a button for each node.
    buttons: [Vec<El>; 2],
    groups: RefCell<[Vec<u8>; 2]>,
    status: El,
}

/// Creates the widget.
pub(crate) fn make() -> Option<El> {
    let row = || (1..=NODES_MAX).map(|node| button(&format!("n{node}"))).collect();
    let panel = Rc::new(Panel {
        size: Slider::new(&t!("chances-nodes"), usize::from(NODES_MAX - NODES_MIN), 2),
        buttons: [row(), row()],
        groups: RefCell::new([vec![1, 2, 3], Vec::new()]),
        status: el("p|class=widget-status|role=status"),
    });
    let root = el("div");
    let names = [t!("majorities-store"), t!("majorities-vote")];
    for (group, (buttons, name)) in panel.buttons.iter().zip(names).enumerate() {
        for (node, button) in (1..).zip(buttons) {
            let this = panel.clone();
            drop(button.clone().on_click(move || this.toggle(group, node)));
        }
        let row = el("div|class=widget-nodes majority|role=group").aria_label(&name);
        root.push(&el("div").child(&el("h3").text(&name)).child(&row.children(buttons)));
    }
    let this = panel.clone();
    panel.size.on_input(move || this.show());
    panel.show();
    Some(root.children([&panel.status, &panel.size.root]))
}

impl Panel {
    fn toggle(&self, group: usize, node: u8) {
        if let Some(group) = self.groups.borrow_mut().get_mut(group) {
            match group.contains(&node) {
                true => group.retain(|it| *it != node),
                false => group.push(node),
            }
        }
        self.show();
    }

    fn show(&self) {
        let count = NODES_MIN + u8::try_from(self.size.value()).unwrap_or(0);
        self.size.set_text(&t!("chances-nodes-value", count));
        let mut groups = self.groups.borrow_mut();
        groups.iter_mut().for_each(|group| group.retain(|node| *node <= count));
        let [one, other] = &*groups;
        for (group, buttons) in groups.iter().zip(&self.buttons) {
            for (node, button) in (1..).zip(buttons) {
                button.toggle_attribute("hidden", node > count);
                button
                    .toggle_attribute("data-shared", one.contains(&node) && other.contains(&node));
                button.set_attribute("aria-pressed", &group.contains(&node).to_string());
            }
        }
        self.status.set_text(&compare(count, one, other).message().to_string());
    }
}
