//! A course as a package for learning platforms (SCORM 1.2, and SCORM 2004 3rd edition).
//!
//! The whole course is one activity, so that its own links between lessons work. Its start page
//! shows the course in a frame, and reports each goal as an objective (`scorm.js`).

use std::fmt::Write as _;
use std::fs::File;

use anyhow::{Result, ensure};
use catalogue::t;
use minijinja::context;
use serde_json::json;

use super::template::{markup, render};
use super::{Content, Site, archive, escape, fingerprint};

/// The start page. Its name can't clash with a lesson's, which never has an underscore.
const START: &str = "scorm_start.html";
/// SCORM 1.2 stores 4,096 characters for a reader, and a goal takes eight of them.
const GOALS_MAX: usize = 500;

/// A version of SCORM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scorm {
    /// SCORM 1.2, which nearly every platform reads.
    V1_2,
    /// SCORM 2004.
    V2004,
}

impl Scorm {
    /// The version's name: `1.2` or `2004`.
    pub fn name(self) -> &'static str {
        match self {
            Scorm::V1_2 => "1.2",
            Scorm::V2004 => "2004",
        }
    }

    /// Packs a site as a ZIP file.
    ///
    /// # Errors
    /// The course has too many goals, or a file cannot be read.
    pub fn package(self, mut site: Site<'_>, content: &Content) -> Result<Vec<u8>> {
        site.add(START, content.catalogue.with(|| self.start_page(content))?.into_bytes());
        site.add("scorm.js", include_bytes!("scorm.js").to_vec());
        let manifest = self.manifest(&content.course.title, &site.names());
        site.add("imsmanifest.xml", manifest.into_bytes());
        archive::pack(&site)
    }

    /// Whether this file is a package from [`Scorm::package`].
    pub fn is_package(file: File) -> bool {
        let manifest = archive::unpack(file, "imsmanifest.xml");
        manifest.is_some_and(|start| start.contains("<manifest identifier=\"raft-lab-"))
    }

    fn start_page(self, content: &Content) -> Result<String> {
        let mut goals = Vec::new();
        for lesson in content.lessons.iter().map(|lesson| &lesson.data) {
            for goal in &lesson.goals {
                let hash = fingerprint(format!("{}.{}", lesson.id, goal.id).as_bytes());
                let key = format!("{:07x}", hash & 0xfff_ffff);
                goals.push(json!({ "lesson": lesson.id, "goal": goal.id, "key": key }));
            }
        }
        ensure!(goals.len() <= GOALS_MAX, "a package can have {GOALS_MAX} goals: split the course");
        let version = self.name();
        let words = json!({ "notSaved": t!("scorm-not-saved"), "unreachable": t!("scorm-unreachable", version) });
        let data = json!({ "version": version, "goals": goals, "words": words });
        let data = markup(data.to_string().replace('<', "\\u003c"));
        render(
            include_str!("../text/scorm.html"),
            context! { title => content.course.title.as_str(), data },
        )
    }

    fn manifest(self, title: &str, files: &[&String]) -> String {
        let (package, extension, version, kind) = match self {
            Scorm::V1_2 => (
                "http://www.imsproject.org/xsd/imscp_rootv1p1p2",
                "http://www.adlnet.org/xsd/adlcp_rootv1p2",
                "1.2",
                "scormtype",
            ),
            Scorm::V2004 => (
                "http://www.imsglobal.org/xsd/imscp_v1p1",
                "http://www.adlnet.org/xsd/adlcp_v1p3",
                "2004 3rd Edition",
                "scormType",
            ),
        };
        let (id, title) = (fingerprint(title.as_bytes()), escape(title));
        let mut list = String::new();
        for file in files {
            let _ = writeln!(list, "      <file href=\"{}\"/>", escape(file));
        }
        format!(
            r#"<?xml version="1.0" encoding="UTF-8"?>
<manifest identifier="raft-lab-{id:016x}" version="1" xmlns="{package}" xmlns:adlcp="{extension}">
  <metadata><schema>ADL SCORM</schema><schemaversion>{version}</schemaversion></metadata>
  <organizations default="course">
    <organization identifier="course">
      <title>{title}</title>
      <item identifier="lessons" identifierref="site"><title>{title}</title></item>
    </organization>
  </organizations>
  <resources>
    <resource identifier="site" type="webcontent" adlcp:{kind}="sco" href="{START}">
{list}    </resource>
  </resources>
</manifest>
"#
        )
    }
}
