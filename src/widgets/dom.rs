//! A thin layer over the browser's DOM for creating and updating elements.

use std::cell::Cell;

use catalogue::t;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    AbortController, AbortSignal, AddEventListenerOptions, Document, Element, Event, EventTarget,
    HtmlElement, HtmlInputElement, HtmlSelectElement, ResizeObserver, Window,
};

use crate::boot;

/// The browser window.
pub(crate) fn window() -> Option<Window> {
    web_sys::window()
}

/// The document.
pub(crate) fn document() -> Option<Document> {
    window()?.document()
}

/// An element of the page.
#[derive(Clone, Debug)]
pub(crate) struct El(Option<HtmlElement>);

impl From<HtmlElement> for El {
    fn from(element: HtmlElement) -> El {
        El(Some(element))
    }
}

/// Creates an element from its tag and attributes, separated by `|`: `button|type=button`.
pub(crate) fn el(spec: &str) -> El {
    let mut parts = spec.split('|');
    let name = parts.next().unwrap_or("div");
    let element = document().and_then(|document| document.create_element(name).ok());
    let element = El(element.and_then(|element| element.dyn_into().ok()));
    for part in parts {
        let (name, value) = part.split_once('=').unwrap_or((part, ""));
        element.set_attribute(name, value);
    }
    element
}

/// Returns a unique element ID.
pub(crate) fn unique_id() -> String {
    thread_local!(static LAST: Cell<u32> = const { Cell::new(0) });
    let number = LAST.get() + 1;
    LAST.set(number);
    format!("widget-{number}")
}

impl El {
    /// The underlying DOM element.
    pub(crate) fn raw(&self) -> Option<&HtmlElement> {
        self.0.as_ref()
    }

    /// Sets an attribute.
    pub(crate) fn set_attribute(&self, name: &str, value: &str) {
        if let Some(element) = &self.0 {
            // This fails only for invalid names, and ours are constants.
            let _ = element.set_attribute(name, value);
        }
    }

    /// Adds or removes a boolean attribute.
    pub(crate) fn toggle_attribute(&self, name: &str, on: bool) {
        match (on, &self.0) {
            (true, _) => self.set_attribute(name, ""),
            (false, Some(element)) => drop(element.remove_attribute(name)),
            (false, None) => {}
        }
    }

    /// Sets an attribute and returns the element.
    pub(crate) fn set(self, name: &str, value: &str) -> El {
        self.set_attribute(name, value);
        self
    }

    /// Sets the name for screen readers and returns the element.
    pub(crate) fn aria_label(self, label: &str) -> El {
        self.set("aria-label", label)
    }

    /// Sets the text, unless it is unchanged.
    pub(crate) fn set_text(&self, text: &str) {
        if let Some(element) = &self.0
            && element.text_content().as_deref() != Some(text)
        {
            element.set_text_content(Some(text));
        }
    }

    /// Sets the text and returns the element.
    pub(crate) fn text(self, text: &str) -> El {
        self.set_text(text);
        self
    }

    /// Adds a child.
    pub(crate) fn push(&self, child: &El) {
        if let (Some(element), Some(child)) = (&self.0, &child.0) {
            let _ = element.append_child(child);
        }
    }

    /// Appends a child and returns the element.
    pub(crate) fn child(self, child: &El) -> El {
        self.push(child);
        self
    }

    /// Appends children and returns the element.
    pub(crate) fn children<'a>(self, children: impl IntoIterator<Item = &'a El>) -> El {
        for child in children {
            self.push(child);
        }
        self
    }

    /// Replaces all children.
    pub(crate) fn set_children(&self, children: impl IntoIterator<Item = El>) {
        self.set_text("");
        for child in children {
            self.push(&child);
        }
    }

    /// Calls `handler` for each event of this type.
    pub(crate) fn on(self, event: &str, handler: impl Fn(&Event) + 'static) -> El {
        if let Some(element) = &self.0 {
            listen(element, event, handler);
        }
        self
    }

    /// Calls `handler` for each click.
    pub(crate) fn on_click(self, handler: impl Fn() + 'static) -> El {
        self.on("click", move |_| handler())
    }

    /// Current value of an input or a select.
    pub(crate) fn value(&self) -> String {
        let Some(element) = &self.0 else { return String::new() };
        if let Some(input) = element.dyn_ref::<HtmlInputElement>() {
            input.value()
        } else {
            element.dyn_ref::<HtmlSelectElement>().map(HtmlSelectElement::value).unwrap_or_default()
        }
    }

    /// Sets an input's value. An unchanged value is skipped, so that the cursor doesn't jump.
    pub(crate) fn set_value(&self, value: &str) {
        if let Some(input) =
            self.0.as_ref().and_then(|element| element.dyn_ref::<HtmlInputElement>())
            && input.value() != value
        {
            input.set_value(value);
        }
    }

    /// Whether a checkbox is checked.
    pub(crate) fn is_checked(&self) -> bool {
        let input = self.0.as_ref().and_then(|element| element.dyn_ref::<HtmlInputElement>());
        input.is_some_and(HtmlInputElement::checked)
    }

    /// Whether the element is in the document.
    pub(crate) fn is_connected(&self) -> bool {
        self.0.as_ref().is_some_and(|element| element.is_connected())
    }

    /// Tracks the element until it leaves the document, so that closing a panel removes its
    /// listeners. Calls `on_resize` whenever its size changes. The caller must add the element to
    /// the document before the next frame.
    pub(crate) fn mounted(&self, on_resize: impl Fn() + 'static) -> Option<Mounted> {
        let element = self.0.clone()?;
        let controller = AbortController::new().ok()?;
        let mounted = Mounted(controller.signal());
        // Removing an element changes its size, so a `ResizeObserver` reports that too, provided
        // that the element was in the document for at least one frame.
        let observe = Closure::once_into_js(move || {
            let (observed, abort) = (element.clone(), controller.clone());
            let handler = move |_: JsValue, observer: ResizeObserver| {
                if observed.is_connected() {
                    return on_resize();
                }
                observer.disconnect();
                // The default reason is an error whose stack trace would keep this closure alive.
                abort.abort_with_reason(&JsValue::NULL);
            };
            let handler = Closure::<dyn Fn(JsValue, ResizeObserver)>::new(handler).into_js_value();
            match ResizeObserver::new(handler.unchecked_ref()) {
                Ok(observer) if element.is_connected() => observer.observe(&element),
                Ok(_) | Err(_) => controller.abort_with_reason(&JsValue::NULL),
            }
        });
        window()?.request_animation_frame(observe.unchecked_ref()).ok()?;
        Some(mounted)
    }
}

/// The time that an element spends in the document. See [`El::mounted`].
pub(crate) struct Mounted(AbortSignal);

impl Mounted {
    /// Calls `handler` for each event of this type, until the element leaves the document.
    pub(crate) fn listen(&self, target: &EventTarget, event: &str, handler: impl Fn() + 'static) {
        let function = Closure::<dyn Fn()>::new(handler).into_js_value();
        let options = AddEventListenerOptions::new();
        options.set_signal(&self.0);
        let function = function.unchecked_ref();
        let _ = target.add_event_listener_with_callback_and_add_event_listener_options(
            event, function, &options,
        );
    }
}

/// Calls `handler` for each event of this type. The listener is never removed.
pub(crate) fn listen(target: &EventTarget, event: &str, handler: impl Fn(&Event) + 'static) {
    let closure = Closure::<dyn Fn(Event)>::new(move |event: Event| handler(&event));
    let function: JsValue = closure.into_js_value();
    let _ = target.add_event_listener_with_callback(event, function.unchecked_ref());
}

/// A button.
pub(crate) fn button(text: &str) -> El {
    el("button|type=button|class=button").text(text)
}

/// Adds a label above a field. Returns the row that holds both, and the field.
pub(crate) fn labelled(name: &str, field: El) -> (El, El) {
    let id = unique_id();
    let field = field.set("id", &id);
    let label = el("label").set("for", &id).text(name);
    (el("p|class=widget-field").child(&label).child(&field), field)
}

/// A select with these values and labels. The option with the value `chosen` is selected.
pub(crate) fn select(options: &[(impl AsRef<str>, impl AsRef<str>)], chosen: &str) -> El {
    let select = el("select|class=field");
    for (value, text) in options {
        let option = el("option").set("value", value.as_ref()).text(text.as_ref());
        option.toggle_attribute("selected", value.as_ref() == chosen);
        select.push(&option);
    }
    select
}

/// A slider with a label and its current value as text.
pub(crate) struct Slider {
    /// The outer element.
    pub(crate) root: El,
    input: El,
    output: El,
}

impl Slider {
    /// Creates a slider from 0 to `max`.
    pub(crate) fn new(name: &str, max: usize, value: usize) -> Slider {
        let id = unique_id();
        let input = el("input|type=range|min=0|step=1")
            .set("id", &id)
            .set("max", &max.to_string())
            .set("value", &value.to_string());
        let output = el("output").set("for", &id);
        let label = el("label").set("for", &id).text(name);
        let root = el("p|class=widget-slider").children([&label, &output, &input]);
        Slider { root, input, output }
    }

    /// Current slider value.
    pub(crate) fn value(&self) -> usize {
        self.input.value().parse().unwrap_or(0)
    }

    /// Sets the text that describes the value, also for screen readers.
    pub(crate) fn set_text(&self, text: &str) {
        self.output.set_text(text);
        self.input.set_attribute("aria-valuetext", text);
    }

    /// Calls `handler` whenever the slider moves.
    pub(crate) fn on_input(&self, handler: impl Fn() + 'static) {
        drop(self.input.clone().on("input", move |_| handler()));
    }
}

/// A table whose first column holds the row headings. The other columns are right-aligned.
pub(crate) fn table(names: &[String], rows: &[Vec<String>]) -> El {
    let class = |at: usize| if at > 0 { "right" } else { "" };
    let head = el("tr");
    for (at, name) in names.iter().enumerate() {
        head.push(&el("th|scope=col").set("class", class(at)).text(name));
    }
    let body = el("tbody");
    for row in rows {
        let line = el("tr");
        for (at, cell) in row.iter().enumerate() {
            let element = if at == 0 { el("th|scope=row") } else { el("td") };
            line.push(&element.set("class", class(at)).text(cell));
        }
        body.push(&line);
    }
    el("table").child(&el("thead").child(&head)).child(&body)
}

/// A button that copies the result of `text` to the clipboard, and briefly shows whether it worked.
pub(crate) fn copy_button(label: String, text: impl Fn() -> String + 'static) -> El {
    let element = button(&label);
    element.clone().on_click(move || {
        let shown = element.clone();
        let on_done = Closure::once_into_js(move |result: JsValue| {
            let copied = result.as_string().as_deref() == Some("copied");
            shown.set_text(&if copied { t!("widget-copied") } else { t!("widget-copy-failed") });
        });
        boot::copy_text(&text(), on_done.unchecked_ref());
        let (element, label) = (element.clone(), label.clone());
        gloo_timers::callback::Timeout::new(2_500, move || element.set_text(&label)).forget();
    })
}

/// Value of an attribute on the event's target, or on its nearest ancestor that has one.
pub(crate) fn closest_attribute(event: &Event, attribute: &str) -> Option<String> {
    let target: Element = event.target()?.dyn_into().ok()?;
    target.closest(&format!("[{attribute}]")).ok()??.get_attribute(attribute)
}
