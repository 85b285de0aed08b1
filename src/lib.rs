//! The page: Yew components around one [`lab_core::session::Session`].
//!
//! The components draw the structs of [`lab_core::explain::view`] and send back [`app::action::Action`]s; they know
//! nothing about Raft. [`app::App`] owns the session and is the only one that changes it. All
//! browser APIs are called in [`platform`], and the page's scripts through [`platform::host`].
//!
//! Start reading at [`app`]. The picture of the cluster is a crate of its own, [`picture`].

// Without the feature the library is empty: tests of the core alone don't need it.
#![cfg(feature = "page")]
#![cfg_attr(
    not(test),
    deny(
        clippy::unwrap_used,
        clippy::expect_used,
        clippy::panic,
        clippy::indexing_slicing,
        clippy::unreachable
    )
)]

mod app;
#[cfg(debug_assertions)]
mod fingerprint;
mod page;
mod panels;
mod platform;
mod session_controller;
mod stage;
mod tools;
mod transport;

use self::app::{App, AppProps};
use self::page::{Handover, Scene};
use self::platform::{dom, host};

/// Opens the session and mounts the lab in the page.
pub fn start() {
    host::report_panics();
    // Each step is a task of its own, so that a phone can scroll in between.
    dom::soon(|| {
        let scene = Scene::read();
        dom::soon(|| {
            scene.clone().open(|opened| {
                dom::soon(|| {
                    // The lab's own stage has the same size.
                    let stage_size = dom::size(".first-picture .stage");
                    let (opened, picture) = (Handover::new(opened), dom::content("lab"));
                    dom::mount::<App>("lab", AppProps { scene, opened, picture, stage_size });
                    dom::stop_key_events_at("lab");
                });
            });
        });
    });
}
