//! The people widget: five people as a table and as documents. An edit highlights what changes in
//! each.

use std::cell::RefCell;
use std::rc::Rc;

use catalogue::t;
use js_sys::{Array, JSON, Object};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::HtmlTextAreaElement;
use widgets::people::{People, Touched, Value};

use crate::boot;
use crate::dom::{El, button, copy_button, el, labelled, select, unique_id};

/// The widget's elements and state.
struct Panel {
    people: RefCell<People>,
    table: El,
    /// One text area per document.
    documents: Vec<El>,
    /// The error message below each document.
    errors: Vec<El>,
    lines: El,
    status: El,
    counts: El,
    /// The table's inputs, by person and then by column.
    cells: RefCell<Vec<Vec<El>>>,
}

/// Creates the widget.
pub(crate) fn make() -> Option<El> {
    let people = People::default();
    let mut documents = Vec::new();
    let mut errors = Vec::new();
    for person in 0..people.count() {
        let error = el("p|class=widget-fault").set("id", &unique_id());
        let field = el("textarea|class=field mono|rows=3|spellcheck=false|autocapitalize=off");
        documents.push(field.aria_label(people.key(person)));
        errors.push(error);
    }
    let panel = Rc::new(Panel {
        people: RefCell::new(people),
        table: el("div|class=table|tabindex=0|role=region").aria_label(&t!("people-table")),
        documents,
        errors,
        lines: el("pre|class=lab|tabindex=0|role=region").aria_label(&t!("people-commands-label")),
        status: el("p|class=widget-status|role=status"),
        counts: el("p|class=hint"),
        cells: RefCell::default(),
    });
    panel.build_table();
    panel.listen();
    panel.show(None);
    let list = el("div|class=widget-documents");
    for (person, (field, error)) in panel.documents.iter().zip(&panel.errors).enumerate() {
        let key = el("p|class=mono|aria-hidden=true").text(panel.people.borrow().key(person));
        list.push(&el("div").children([&key, field, error]));
    }
    let both = el("div|class=widget-sides").children([
        &el("div").child(&el("h3").text(&t!("people-as-table"))).child(&panel.table),
        &el("div").child(&el("h3").text(&t!("people-as-documents"))).child(&list),
    ]);
    let again = panel.clone();
    let reset = button(&t!("people-reset")).on_click(move || {
        *again.people.borrow_mut() = People::default();
        again.build_table();
        again.show(None);
    });
    let copied = panel.clone();
    let put = panel.clone();
    let actions = el("div|class=widget-actions").children([
        &copy_button(t!("people-copy"), move || copied.all_lines()),
        &button(&t!("people-store")).on_click(move || {
            boot::act(&put.all_lines());
        }),
        &reset,
    ]);
    let lines = el("details|class=widget-lines")
        .children([&el("summary").text(&t!("people-commands")), &panel.lines]);
    let parts = [&panel.fact_form(), &panel.status, &panel.counts, &both, &lines, &actions];
    Some(el("div").children(parts))
}

/// Describes the effects of a change to the person with this name.
fn describe(touched: Touched, name: &str) -> String {
    match touched {
        Touched { documents: 0, .. } => t!("people-unchanged"),
        Touched { columns: 0, .. } => t!("people-changed", name),
        Touched { columns, empty_cells, .. } => {
            t!("people-table-grew", name, columns, cells = empty_cells)
        }
    }
}

impl Panel {
    /// The form that adds a fact about one person.
    fn fact_form(self: &Rc<Panel>) -> El {
        let people = self.people.borrow();
        let names: Vec<(String, String)> = (0..people.count())
            .map(|person| (person.to_string(), people.cell(person, "name").to_owned()))
            .collect();

        let (who_row, who) = labelled(&t!("people-person"), select(&names, "4"));
        let text = |value: &str| {
            el("input|class=field|autocomplete=off|autocapitalize=off").set("value", value)
        };
        let (what_row, what) = labelled(&t!("people-field"), text("email"));
        let (value_row, value) = labelled(&t!("people-value"), text("lily@example.org"));
        let add = el("button|type=submit|class=button|data-kind=first").text(&t!("people-add"));
        let this = self.clone();
        el("form|class=widget-form").children([&who_row, &what_row, &value_row, &add]).on(
            "submit",
            move |event| {
                event.prevent_default();
                let person = who.value().parse().unwrap_or(0);
                let field = what.value().trim().to_owned();
                if field.is_empty() {
                    return this.status.set_text(&t!("people-field-missing"));
                }
                this.change(person, |people| people.set(person, &field, &value.value()));
            },
        )
    }

    fn change(&self, person: usize, change: impl FnOnce(&mut People) -> Touched) {
        let touched = change(&mut self.people.borrow_mut());
        if touched.columns > 0 {
            self.build_table();
        }
        let people = self.people.borrow();
        let name = Some(people.cell(person, "name")).filter(|name| !name.is_empty());
        self.status.set_text(&describe(touched, name.unwrap_or(people.key(person))));
        self.show((touched.documents > 0).then_some((person, touched.columns > 0)));
    }

    /// Rebuilds the table. Only needed when its columns change.
    fn build_table(self: &Panel) {
        let people = self.people.borrow();
        let head = el("tr");
        for name in people.columns() {
            head.push(&el("th|scope=col").text(name));
        }
        let (body, mut cells) = (el("tbody"), Vec::new());
        for person in 0..people.count() {
            let (row, mut fields) = (el("tr"), Vec::new());
            for column in people.columns() {
                let field = el("input|class=field|autocomplete=off|autocapitalize=off")
                    .set("data-cell", &person.to_string())
                    .set("data-column", column)
                    .aria_label(&t!("people-cell", column, key = people.key(person)));
                row.push(&el("td").child(&field));
                fields.push(field);
            }
            body.push(&row);
            cells.push(fields);
        }
        self.table.set_children([el("table").child(&el("thead").child(&head)).child(&body)]);
        // Scroll to the new column, which is the last one.
        if let Some(table) = self.table.raw().filter(|_| !self.cells.borrow().is_empty()) {
            table.set_scroll_left(i32::MAX);
        }
        *self.cells.borrow_mut() = cells;
    }

    /// Listens for edits. Cells are rebuilt, so their listener is on the table's container.
    fn listen(self: &Rc<Panel>) {
        let this = self.clone();
        drop(self.table.clone().on("change", move |event| {
            let cell = crate::dom::closest_attribute(event, "data-cell")
                .and_then(|cell| cell.parse().ok());
            let column = crate::dom::closest_attribute(event, "data-column");
            let (Some(person), Some(column)) = (cell, column) else { return };
            let place = this.people.borrow().columns().iter().position(|name| *name == column);
            let value = place.and_then(|place| {
                this.cells.borrow().get::<usize>(person)?.get(place).map(El::value)
            });
            this.change(person, |people| people.set(person, &column, &value.unwrap_or_default()));
        }));
        for (person, field) in self.documents.iter().enumerate() {
            let this = self.clone();
            drop(field.clone().on("change", move |_| this.document_changed(person)));
        }
    }

    fn document_changed(&self, person: usize) {
        let (Some(field), Some(error)) = (self.documents.get(person), self.errors.get(person))
        else {
            return;
        };
        let text = field
            .raw()
            .and_then(|raw| raw.dyn_ref::<HtmlTextAreaElement>().map(|area| area.value()));
        match fields(&text.unwrap_or_default()) {
            Some(fields) => {
                error.set_text("");
                self.change(person, |people| people.replace(person, fields));
            }
            None => error.set_text(&t!("people-invalid-json")),
        }
    }

    /// Updates the table and the documents. `touched` has the person to highlight, and whether
    /// every row changed.
    fn show(&self, touched: Option<(usize, bool)>) {
        let people = self.people.borrow();
        for (person, cells) in self.cells.borrow().iter().enumerate() {
            let is_touched = touched.is_some_and(|(who, all)| all || who == person);
            for (cell, column) in cells.iter().zip(people.columns()) {
                let text = people.cell(person, column);
                cell.set_value(text);
                cell.toggle_attribute("data-empty", text.is_empty());
                cell.toggle_attribute("data-touched", is_touched);
            }
        }
        for (person, field) in self.documents.iter().enumerate() {
            let text = people.document(person);
            if let Some(area) = field.raw().and_then(|raw| raw.dyn_ref::<HtmlTextAreaElement>())
                && area.value() != text
            {
                area.set_value(&text);
            }
            field.toggle_attribute("data-touched", touched.is_some_and(|(who, _)| who == person));
        }
        let (cells, empty) = (people.count() * people.columns().len(), people.empty_cells());
        self.counts.set_text(&t!("people-empty-cells", empty, cells));
        drop(people);
        self.lines.set_text(&self.all_lines());
    }

    fn all_lines(&self) -> String {
        let people = self.people.borrow();
        let lines: Vec<String> = (0..people.count()).map(|person| people.put(person)).collect();
        lines.join("\n")
    }
}

/// Parses a document. `None` unless it is a JSON object without nested values.
fn fields(text: &str) -> Option<Vec<(String, Value)>> {
    let object: Object = JSON::parse(text).ok()?.dyn_into().ok()?;
    if Array::is_array(&object) {
        return None;
    }
    let mut fields = Vec::new();
    for entry in Object::entries(&object).iter() {
        let entry: Array = entry.dyn_into().ok()?;
        let (name, value) = (entry.get(0).as_string()?, entry.get(1));
        let value = match value.as_string() {
            Some(text) => Value::Text(text),
            None if value.is_object() => return None,
            None => Value::Bare(String::from(JSON::stringify(&value as &JsValue).ok()?)),
        };
        fields.push((name, value));
    }
    Some(fields)
}
