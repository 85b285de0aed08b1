//! Packs the element `<raft-lab>` and the files it loads as an npm package.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail};

use crate::command::{command, root, run};

const README: &str = "# Raft Lab

A live Raft cluster for any page. Copy this folder to your site, and write:

```html
<script type=\"module\" src=\"/raft-lab/raft-lab.js\"></script>

<raft-lab nodes=\"3\" script=\"crash leader\">Three servers. Their leader has crashed.</raft-lab>
```

All attributes, events and examples are in `docs/embedding.md` of the project.
";

/// Packs the page in `dist/` into `target/raft-lab-VERSION.tgz`.
///
/// # Errors
/// The page was not built, or npm is missing.
pub(crate) fn package() -> Result<()> {
    let (dist, folder) = (root().join("dist"), root().join("target/npm/raft-lab"));
    if !dist.join("raft-lab.js").exists() {
        bail!("there is no page in dist/: run `cargo xtask build` first");
    }
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    copy(&dist, &folder)?;
    for licence in ["LICENSE-APACHE", "LICENSE-MIT"] {
        fs::copy(root().join(licence), folder.join(licence))?;
    }
    // MkDocs would treat a README.md as a second index.html.
    fs::write(folder.join("README"), README)?;
    fs::write(folder.join("package.json"), manifest(env!("CARGO_PKG_VERSION")))?;
    run(command(if cfg!(windows) { "npm.cmd" } else { "npm" })
        .args(["pack", "--silent", "--pack-destination"])
        .arg(root().join("target"))
        .current_dir(&folder))
}

fn manifest(version: &str) -> String {
    format!(
        r#"{{
  "name": "raft-lab",
  "version": "{version}",
  "description": "A live Raft cluster with an etcd-like store, as an element for any page",
  "license": "MIT OR Apache-2.0",
  "type": "module",
  "main": "raft-lab.js",
  "keywords": ["raft", "etcd", "custom-element"]
}}
"#
    )
}

/// Copies a folder with everything in it.
///
/// # Errors
/// A file cannot be read or written.
pub(crate) fn copy(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from).with_context(|| format!("cannot read {}", from.display()))? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy(&entry.path(), &target)?;
        } else {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}
