//! Replaces the libraries of the feature `publish`. A preview for authors needs neither of
//! them, and they take a third of its compile time.

use anyhow::{Result, bail};

const MISSING: &str = "this build can only preview a course: build it with its default features";

pub(crate) enum Raster {}

impl Raster {
    pub(crate) fn new() -> Result<Raster> {
        bail!(MISSING)
    }

    pub(crate) fn png(&self, _: &str) -> Result<Vec<u8>> {
        match *self {}
    }
}

pub(crate) fn pack(_: &super::Site<'_>) -> Result<Vec<u8>> {
    bail!(MISSING)
}

pub(crate) fn unpack(_: std::fs::File, _: &str) -> Option<String> {
    None
}
