//! The addresses that only a site's publisher knows.
//!
//! They come from `course.toml` or from environment variables, which take precedence. A page leaves out the links and
//! tags whose address is missing:
//!
//! - `address`, `RAFT_LAB_URL`: address of the site, such as `https://example.org/raft-lab/`. Link previews and
//!   canonical links need absolute addresses.
//! - `edit_address`, `RAFT_LAB_EDIT_URL`: where files of the source are edited, as in
//!   `https://example.org/me/raft-lab/edit/main/`. Without it the page says which file it is.
//! - `report_address`, `RAFT_LAB_REPORT_URL`: where readers report problems, as in
//!   `https://example.org/me/raft-lab/issues/new` or `mailto:me@example.org`.

use anyhow::{Result, bail};
use lessons::Course;

/// The publisher's addresses.
#[derive(Debug, Default)]
pub struct Publisher {
    /// Address of the site. Ends with a slash.
    pub(crate) url: Option<String>,
    /// Base address for editing source files. Ends with a slash.
    pub(crate) edit_url: Option<String>,
    /// Address for problem reports.
    pub(crate) report_url: Option<String>,
    /// Path from `edit_url` to the course's folder. Empty, or ends with a slash.
    pub(crate) source_folder: &'static str,
}

impl Publisher {
    /// Reads the addresses from the variables that `lookup` returns, and from the course's settings.
    ///
    /// # Errors
    /// An address is invalid.
    pub fn read(lookup: impl Fn(&str) -> Option<String>, course: &Course) -> Result<Publisher> {
        let setting = |variable: &'static str, field: &'static str, text: &Option<String>| {
            let from = |name, text: Option<String>| {
                text.filter(|text| !text.is_empty()).map(|text| (name, text))
            };
            from(variable, lookup(variable)).or_else(|| from(field, text.clone()))
        };
        let folder = |setting: Option<(&str, String)>| -> Result<Option<String>> {
            let Some((name, text)) = setting else { return Ok(None) };
            let is_absolute = text.starts_with("https://") || text.starts_with("http://");
            if !is_absolute || text.contains(['"', '<', '>', ' ', '#', '?']) {
                bail!(
                    "{name} is not the address of a folder, as in https://example.org/raft-lab/: {text}"
                );
            }
            Ok(Some(format!("{}/", text.trim_end_matches('/'))))
        };
        let report = setting("RAFT_LAB_REPORT_URL", "report_address", &course.report_address);
        if let Some((name, text)) = &report {
            let starts = ["https://", "http://", "mailto:"];
            if !starts.iter().any(|start| text.starts_with(start))
                || text.contains(['"', '<', '>', ' ', '#'])
            {
                bail!("{name} is not an address that begins with https:// or mailto:: {text}");
            }
        }
        Ok(Publisher {
            url: folder(setting("RAFT_LAB_URL", "address", &course.address))?,
            edit_url: folder(setting("RAFT_LAB_EDIT_URL", "edit_address", &course.edit_address))?,
            report_url: report.map(|(_, text)| text),
            source_folder: "",
        })
    }

    /// Sets the path from the address for editing to the course's folder.
    #[must_use]
    pub fn with_source_folder(self, source_folder: &'static str) -> Publisher {
        Publisher { source_folder, ..self }
    }

    /// Whether the address of the site is known.
    pub fn has_url(&self) -> bool {
        self.url.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_invalid_addresses() {
        for (variable, wrong) in [
            ("RAFT_LAB_URL", "example.org"),
            ("RAFT_LAB_URL", "https://example.org/?a"),
            ("RAFT_LAB_URL", "https://a b/"),
            ("RAFT_LAB_URL", "ftp://example.org"),
            ("RAFT_LAB_REPORT_URL", "javascript:alert(1)"),
        ] {
            let lookup = |name: &str| (name == variable).then(|| wrong.to_owned());
            assert!(Publisher::read(lookup, &Course::default()).is_err(), "{wrong}");
        }
    }

    #[test]
    fn uses_the_courses_address_if_the_variable_is_empty() {
        let mut course = Course::default();
        course.address = Some("https://example.org/lab".to_owned());
        let publisher = Publisher::read(|_| Some(String::new()), &course).unwrap();
        assert_eq!(publisher.url.as_deref(), Some("https://example.org/lab/"));
        assert_eq!(publisher.report_url, None);
    }
}
