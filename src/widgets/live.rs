//! Keeps widgets up to date with the lab's session.
//!
//! The lab announces changes, and each widget then asks for the data that it needs. There is no
//! polling, so nothing runs here while the lab is paused.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use lab_core::series::wire::{Answer, Question};
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{Event, EventTarget};

use crate::boot;
use crate::dom::El;

/// Type of the events on [`NEWS`].
const CHANGE: &str = "change";
/// Delay between a change and the widget's refresh. Faster updates would be unreadable.
const REFRESH_DELAY_MS: u32 = 250;

thread_local! {
    /// Relays the lab's announcements as events, so that a closed panel can remove its listeners.
    static NEWS: Option<EventTarget> = relay_news();
}

fn relay_news() -> Option<EventTarget> {
    let target = EventTarget::new().ok()?;
    let relay = target.clone();
    let listener = Closure::<dyn Fn()>::new(move || {
        let _ = Event::new(CHANGE).and_then(|event| relay.dispatch_event(&event));
    });
    boot::on_news(listener.into_js_value().unchecked_ref());
    Some(target)
}

/// Calls `show` with the session's current data, and again whenever that data changes, until
/// `element` leaves the document.
pub(crate) fn follow<A: Answer>(element: &El, show: impl Fn(&A) + 'static) -> Option<()> {
    let decode = move |bytes: &[u8]| {
        if let Some(answer) = A::decode(bytes) {
            show(&answer);
        }
    };
    follow_encoded(element, A::QUESTION, Box::new(decode))
}

/// A function that handles an encoded answer.
type Handler = Box<dyn Fn(&[u8])>;

/// The part of [`follow`] that isn't generic, so that it is compiled only once.
fn follow_encoded(element: &El, question: Question, handler: Handler) -> Option<()> {
    let previous = RefCell::new(Vec::new());
    let reply = Closure::<dyn Fn(Vec<u8>)>::new(move |answer: Vec<u8>| {
        if *previous.borrow() != answer {
            handler(&answer);
            previous.replace(answer);
        }
    });
    let (reply, followed) = (reply.into_js_value(), element.clone());
    let refresh = Rc::new(move || {
        if followed.is_connected() {
            boot::ask(&question.encode(), reply.unchecked_ref());
        }
    });
    let is_scheduled = Rc::new(Cell::new(false));
    let schedule = move |delay_ms| {
        if !is_scheduled.replace(true) {
            let (is_scheduled, refresh) = (is_scheduled.clone(), refresh.clone());
            let run = move || {
                is_scheduled.set(false);
                refresh();
            };
            Timeout::new(delay_ms, run).forget();
        }
    };
    // The caller has not added the element to the document yet.
    schedule(0);
    let news = NEWS.with(Clone::clone)?;
    element.mounted(|| {})?.listen(&news, CHANGE, move || schedule(REFRESH_DELAY_MS));
    Some(())
}
