//! A site as a ZIP file. It needs the feature `publish`.

use std::fs::File;
use std::io::{Cursor, Read, Write};

use anyhow::Result;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use super::Site;

/// Maximum number of bytes that [`unpack`] returns.
const START_BYTES: u64 = 1_000;

/// Packs all files of a site.
///
/// # Errors
/// A file cannot be read.
pub(crate) fn pack(site: &Site<'_>) -> Result<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for name in site.names() {
        zip.start_file(name.as_str(), SimpleFileOptions::default())?;
        zip.write_all(&site.read(name)?)?;
    }
    Ok(zip.finish()?.into_inner())
}

/// Reads the start of a file in a ZIP archive. `None` if the archive is invalid or lacks the file.
pub(crate) fn unpack(archive: File, name: &str) -> Option<String> {
    let (mut archive, mut start) = (ZipArchive::new(archive).ok()?, Vec::new());
    archive.by_name(name).ok()?.take(START_BYTES).read_to_end(&mut start).ok()?;
    Some(String::from_utf8_lossy(&start).into_owned())
}
