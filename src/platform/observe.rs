//! Observers and listeners: size, visibility and media queries.

use js_sys::Array;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Element, IntersectionObserver, IntersectionObserverEntry, MediaQueryList, ResizeObserver,
    ResizeObserverEntry,
};

use super::dom;
use picture::geometry::Size;

/// Reports the size of an element, at once and after every change, until it is dropped.
pub(crate) struct SizeWatch {
    pub(crate) element: Element,
    observer: ResizeObserver,
    _callback: Closure<dyn FnMut(Array)>,
}

impl SizeWatch {
    /// Watches `element`.
    pub(crate) fn new(element: &Element, tell: impl Fn(Size) + 'static) -> Option<SizeWatch> {
        let callback = Closure::<dyn FnMut(Array)>::new(move |entries: Array| {
            if let Ok(entry) = entries.get(0).dyn_into::<ResizeObserverEntry>() {
                let rect = entry.content_rect();
                tell(Size { width: rect.width(), height: rect.height() });
            }
        });
        let observer = ResizeObserver::new(callback.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(SizeWatch { element: element.clone(), observer, _callback: callback })
    }
}

impl Drop for SizeWatch {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Reports whether an element is on the screen, until it is dropped.
pub(crate) struct SightWatch {
    pub(crate) element: Element,
    observer: IntersectionObserver,
    _callback: Closure<dyn FnMut(Array)>,
}

impl SightWatch {
    /// Watches `element`.
    pub(crate) fn new(element: &Element, tell: impl Fn(bool) + 'static) -> Option<SightWatch> {
        let callback = Closure::<dyn FnMut(Array)>::new(move |entries: Array| {
            if let Ok(entry) = entries.pop().dyn_into::<IntersectionObserverEntry>() {
                tell(entry.is_intersecting());
            }
        });
        let observer = IntersectionObserver::new(callback.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(SightWatch { element: element.clone(), observer, _callback: callback })
    }
}

impl Drop for SightWatch {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// A listener for an event of the document or window.
pub(crate) struct Listener {
    _callback: Closure<dyn FnMut(JsValue)>,
}

impl Listener {
    /// Calls `tell` when the tab is hidden (`false`) or shown again (`true`).
    pub(crate) fn tab_shown(tell: impl Fn(bool) + 'static) -> Option<Listener> {
        let document = dom::document()?;
        let asked = document.clone();
        let callback = Closure::<dyn FnMut(JsValue)>::new(move |_| tell(!asked.hidden()));
        let function = callback.as_ref().unchecked_ref();
        document.add_event_listener_with_callback("visibilitychange", function).ok()?;
        Some(Listener { _callback: callback })
    }

    /// Calls `tell` before the page goes away.
    pub(crate) fn leaving(tell: impl Fn() + 'static) -> Option<Listener> {
        let callback = Closure::<dyn FnMut(JsValue)>::new(move |_| tell());
        let function = callback.as_ref().unchecked_ref();
        dom::window()?.add_event_listener_with_callback("pagehide", function).ok()?;
        Some(Listener { _callback: callback })
    }

    /// Calls `tell` when a media query starts or stops matching.
    pub(crate) fn media(query: &str, tell: impl Fn() + 'static) -> Option<Listener> {
        let list: MediaQueryList = dom::window()?.match_media(query).ok().flatten()?;
        let callback = Closure::<dyn FnMut(JsValue)>::new(move |_| tell());
        list.add_event_listener_with_callback("change", callback.as_ref().unchecked_ref()).ok()?;
        Some(Listener { _callback: callback })
    }
}
