//! The deployment widget: generates each member's `etcd.service` from a form, explains its flags,
//! and demonstrates common mistakes.

use std::cell::RefCell;
use std::rc::Rc;

use catalogue::{Message, t};
use lab_core::lesson::{Inline, inline};
use widgets::deploy::{
    Compaction, MISTAKES, Machine, Mistake, Plan, Severity, State, Tls, Unit, explain, versions,
};

use crate::boot::save_file;
use crate::dom::{El, button, copy_button, el, labelled, select};

/// Cluster sizes to choose from.
const SIZES: [(&str, &str); 4] = [("1", "1"), ("3", "3"), ("5", "5"), ("7", "7")];

/// The widget's elements and state.
struct Panel {
    size: El,
    token: El,
    state: El,
    version: El,
    compaction: El,
    secure: El,
    /// The choice between systemd and kubeadm.
    starter: El,
    mistake: El,
    /// Row, name field and address field of all seven machines. Unused rows are hidden.
    machines: Vec<(El, El, El)>,
    tabs: El,
    file: El,
    flags: El,
    findings: El,
    shown: RefCell<usize>,
    /// The mistake that was chosen last.
    chosen: RefCell<String>,
}

/// Creates the widget.
pub(crate) fn make() -> Option<El> {
    let plan = Plan::default();
    let (size_row, size) = labelled(&t!("deploy-members"), select(&SIZES, "3"));
    let field = |value: &str| {
        el("input|class=field mono|autocomplete=off|autocapitalize=off|spellcheck=false")
            .set("value", value)
    };
    let (token_row, token) = labelled(&t!("deploy-token"), field(&plan.token));
    let states = [("new", "new"), ("existing", "existing")];
    let (state_row, state) = labelled(&t!("deploy-state"), select(&states, "new"));
    let versions: Vec<(&str, &str)> = versions().map(|version| (version, version)).collect();
    let newest = versions.first().map_or("", |(version, _)| *version);
    let (version_row, version) = labelled("etcd", select(&versions, newest));
    let compactions = [
        ("hour", t!("deploy-compaction-hourly")),
        ("revisions", t!("deploy-compaction-by-revision")),
        ("never", t!("deploy-compaction-never")),
    ];
    let (compaction_row, compaction) =
        labelled(&t!("deploy-compaction"), select(&compactions, "hour"));
    let starters = [("systemd", "systemd"), ("kubeadm", "kubeadm")];
    let (starter_row, starter) = labelled(&t!("deploy-starter"), select(&starters, "systemd"));
    let secure = el("input|type=checkbox").set("id", &crate::dom::unique_id());
    secure.toggle_attribute("checked", true);
    let secure_label = el("label|class=widget-tick").child(&secure);
    secure_label.push(&el("span").text(&t!("deploy-tls")));
    let mut mistakes = vec![("", t!("deploy-mistake-none"))];
    mistakes.extend(MISTAKES.iter().map(|mistake| (mistake.id, mistake.title().to_string())));
    let (mistake_row, mistake) = labelled(&t!("deploy-mistake"), select(&mistakes, ""));
    let mut machines = Vec::new();
    for number in 1..=7 {
        let name = field(&format!("n{number}")).aria_label(&t!("deploy-machine-name", number));
        let host =
            field(&format!("10.0.0.{number}")).aria_label(&t!("deploy-machine-address", number));
        let row = el("li").children([&name, &host]);
        machines.push((row, name, host));
    }
    let list = el("ol|class=widget-machines").children(machines.iter().map(|(row, ..)| row));
    let panel = Rc::new(Panel {
        size,
        token,
        state,
        version,
        compaction,
        secure,
        starter,
        mistake,
        machines,
        tabs: el("div|class=widget-tabs|role=group").aria_label(&t!("deploy-file-tabs")),
        file: el("pre|role=region").aria_label(&t!("deploy-file")),
        flags: el("dl|class=widget-flags"),
        findings: el("div|class=widget-findings|role=status"),
        shown: RefCell::new(0),
        chosen: RefCell::default(),
    });
    let form = el("form|class=widget-form").children([
        &size_row,
        &state_row,
        &version_row,
        &token_row,
        &compaction_row,
        &starter_row,
        &secure_label,
    ]);
    let machines = el("fieldset|class=widget-group")
        .child(&el("legend").text(&t!("deploy-machines")))
        .child(&list);
    let explained = el("details|class=widget-lines")
        .child(&el("summary").text(&t!("deploy-flags")))
        .child(&panel.flags);
    let parts = [
        &form,
        &machines,
        &mistake_row,
        &panel.findings,
        &panel.tabs,
        &panel.file,
        &panel.actions(),
        &explained,
    ];
    let root = el("div").children(parts);
    panel.show();
    let this = panel.clone();
    let root = root.on("input", move |_| this.show()).on("submit", |event| event.prevent_default());
    drop(panel.tabs.clone().on("click", move |event| {
        let Some(member) = crate::dom::closest_attribute(event, "data-member") else { return };
        *panel.shown.borrow_mut() = member.parse().unwrap_or(0);
        panel.show();
    }));
    Some(root)
}

impl Panel {
    fn actions(self: &Rc<Panel>) -> El {
        let (copied, units, compose) = (self.clone(), self.clone(), self.clone());
        el("div|class=widget-actions").children([
            &copy_button(t!("deploy-copy-file"), move || copied.shown_file()),
            &button(&t!("deploy-save-files")).on_click(move || units.save_units()),
            &button(&t!("deploy-save-compose"))
                .on_click(move || save_file("compose.yaml", &compose.plan().compose())),
        ])
    }

    fn plan(&self) -> Plan {
        let size = self.size.value().parse().unwrap_or(3);
        let machine =
            |(_, name, host): &(El, El, El)| Machine::new(name.value().trim(), host.value().trim());
        Plan {
            machines: self.machines.iter().take(size).map(machine).collect(),
            token: self.token.value().trim().to_owned(),
            state: if self.state.value() == "existing" { State::Existing } else { State::New },
            version: self.version.value(),
            compaction: match self.compaction.value().as_str() {
                "never" => Compaction::Never,
                "revisions" => Compaction::ByRevision,
                _ => Compaction::Hourly,
            },
            tls: (self.is_kubeadm() || self.secure.is_checked()).then(Tls::default),
            ..Plan::default()
        }
    }

    /// The selected mistake, if the cluster is large enough for it.
    fn selected_mistake(&self) -> Option<&'static Mistake> {
        let id = self.mistake.value();
        MISTAKES.iter().find(|mistake| mistake.id == id && self.size.value() != "1")
    }

    fn units(&self) -> Vec<Unit> {
        let mut units = self.plan().units();
        if let Some(mistake) = self.selected_mistake() {
            mistake.make(&mut units);
        }
        units
    }

    fn shown_file(&self) -> String {
        let units = self.units();
        let unit = units.get(*self.shown.borrow()).or(units.first());
        unit.map(|unit| self.file_of(&self.plan(), unit)).unwrap_or_default()
    }

    fn file_of(&self, plan: &Plan, unit: &Unit) -> String {
        if self.is_kubeadm() { plan.kubeadm(unit) } else { plan.service(unit) }
    }

    fn is_kubeadm(&self) -> bool {
        self.starter.value() == "kubeadm"
    }

    fn save_units(&self) {
        let (plan, units) = (self.plan(), self.units());
        for unit in &units {
            let name = unit.name();
            let name = if self.is_kubeadm() {
                format!("kubeadmcfg-{name}.yaml")
            } else {
                format!("etcd-{name}.service")
            };
            save_file(&name, &self.file_of(&plan, unit));
        }
    }

    fn show(&self) {
        let (plan, units) = (self.plan(), self.units());
        let chosen = self.mistake.value();
        if self.chosen.replace(chosen.clone()) != chosen {
            // Switch to the file that has the mistake.
            self.shown.replace(self.selected_mistake().map_or(0, |mistake| mistake.member));
        }
        for (at, (row, ..)) in self.machines.iter().enumerate() {
            row.toggle_attribute("hidden", at >= units.len());
        }
        let shown = (*self.shown.borrow()).min(units.len().saturating_sub(1));
        self.show_tabs(&units, shown);
        if let Some(unit) = units.get(shown) {
            let correct = plan.units().get(shown).map(|unit| self.file_of(&plan, unit));
            self.show_file(&self.file_of(&plan, unit), &correct.unwrap_or_default());
            self.explain_flags(unit);
        }
        self.show_findings(&plan, &units);
    }

    /// Shows a file, and highlights the lines that the correct file doesn't have.
    fn show_file(&self, file: &str, correct: &str) {
        let line = |line: &str| {
            let is_correct = correct.lines().any(|correct| correct == line);
            el(if is_correct { "span" } else { "mark" }).text(&format!("{line}\n"))
        };
        self.file.set_children(file.lines().map(line));
    }

    fn show_tabs(&self, units: &[Unit], shown: usize) {
        let Some(host) = self.tabs.raw() else { return };
        if host.child_element_count() as usize != units.len() {
            let tab = |at: usize| button("").set("data-member", &at.to_string());
            self.tabs.set_children((0..units.len()).map(tab));
        }
        let mut next = host.first_element_child();
        for (at, unit) in units.iter().enumerate() {
            let Some(element) = next else { return };
            element.set_text_content(Some(unit.name()));
            let _ =
                element.set_attribute("aria-pressed", if at == shown { "true" } else { "false" });
            next = element.next_element_sibling();
        }
    }

    fn explain_flags(&self, unit: &Unit) {
        let mut parts = Vec::new();
        for (name, value) in unit.flags() {
            let Some(explanation) = explain(name) else { continue };
            let term = el("dt").child(&el("code").text(&format!("--{name}={value}")));
            parts.push(term);
            parts.push(with_code(el("dd"), &explanation));
        }
        self.flags.set_children(parts);
    }

    fn show_findings(&self, plan: &Plan, units: &[Unit]) {
        let mut parts = Vec::new();
        if let Some(mistake) = self.selected_mistake() {
            let member = units.get(mistake.member).map_or("etcd", |unit| unit.name());
            let part = el("div|class=widget-finding|data-level=bad").children([
                &el("p").text(&t!("deploy-log", member)),
                &el("pre").text(&mistake.says(units)),
            ]);
            parts.push(part.child(&with_code(el("p"), &mistake.explanation())));
        } else {
            for finding in plan.findings() {
                let level = if finding.severity == Severity::Error { "bad" } else { "warning" };
                let part = el("div|class=widget-finding").set("data-level", level);

                let part = part.child(&with_code(el("p"), &finding.text));
                if let Some(says) = finding.etcd_says {
                    part.push(&el("p").text(&t!("deploy-etcd-says")));
                    part.push(&el("pre").text(&says));
                }
                parts.push(part);
            }
        }
        self.findings.set_children(parts);
    }
}

/// Appends a text to `host`, and shows the parts between backticks as code.
fn with_code(host: El, text: &Message) -> El {
    for piece in inline(&text.to_string()) {
        match piece {
            Inline::Text(text) => host.push(&el("span").text(text)),
            Inline::Code(code) => host.push(&el("code").text(code)),
        }
    }
    host
}
