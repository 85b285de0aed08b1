//! `lab site serve`: previews a course, and reloads it within a second of each change.

use std::collections::HashMap;
use std::io::{self, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;
use site::{Audience, Content, Shell, Site, fingerprint};
use tiny_http::{Method, Request, Server, StatusCode};

use super::claims::Claims;
use super::publish;

/// Interval between checks for changed course files.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Path that the page polls for changes.
const CHANGES: &str = "changes.json";
const SCRIPT: (&str, &str) = ("author.js", include_str!("author.js"));

/// The current build of the course.
struct Preview<'a> {
    /// Fingerprint of the source files.
    version: u64,
    /// The site, or the course's errors.
    site: Result<Site<'a>, String>,
}

/// Serves the course in `folder` on this machine until the program ends.
///
/// # Errors
/// The port is taken.
pub(super) fn serve(
    shell: &Shell,
    folder: &Path,
    port: u16,
    stdout: &mut impl Write,
) -> io::Result<()> {
    let server = Server::http(("127.0.0.1", port)).map_err(|error| {
        io::Error::other(format!("port {port}: {error}; choose another one with --port"))
    })?;
    let mut claims = Claims::default();
    let mut preview = make(shell, folder, &mut claims);
    let address = server.server_addr();
    writeln!(stdout, "http://{address}/ shows {} (Ctrl-C ends)", folder.display())?;
    print_errors(&preview, stdout)?;
    let mut polled_at = Instant::now();
    loop {
        if let Some(request) = server.recv_timeout(POLL_INTERVAL)? {
            answer(request, &preview, &claims);
        }
        if polled_at.elapsed() >= POLL_INTERVAL {
            if state(folder) != preview.version {
                preview = make(shell, folder, &mut claims);
                print_errors(&preview, stdout)?;
            }
            polled_at = Instant::now();
        }
    }
}

fn make<'a>(shell: &'a Shell, folder: &Path, claims: &mut Claims) -> Preview<'a> {
    let version = state(folder);
    let site = match Content::read(folder) {
        Ok(content) => {
            claims.check(content.lessons());
            publish(shell, &content, Audience::Author).map_err(|error| format!("{error:#}"))
        }
        Err(errors) => {
            let errors: Vec<String> = errors.iter().map(ToString::to_string).collect();
            Err(errors.join("\n"))
        }
    };
    Preview { version, site }
}

fn print_errors(preview: &Preview<'_>, stdout: &mut impl Write) -> io::Result<()> {
    if let Err(errors) = &preview.site {
        writeln!(stdout, "{errors}")?;
    }
    stdout.flush()
}

fn answer(request: Request, preview: &Preview<'_>, claims: &Claims) {
    let path = request.url().split(['?', '#']).next().unwrap_or_default();
    let name = match path.trim_start_matches('/') {
        "" => "index.html",
        name => name,
    };
    let (status, data) = match (name, &preview.site) {
        (CHANGES, _) => (200, changes(preview, claims)),
        (name, _) if name == SCRIPT.0 => (200, SCRIPT.1.as_bytes().to_vec()),
        (name, Err(errors)) if name.ends_with(".html") => {
            (200, error_page(errors, preview.version))
        }
        (_, Err(_)) => (404, Vec::new()),
        (name, Ok(site)) => match site.read(name) {
            Ok(data) if name.ends_with(".html") => (200, with_script(data, preview.version)),
            Ok(data) => (200, data),
            Err(_) => (404, b"There is no such page.".to_vec()),
        },
    };
    let kind = media_type(name);
    // Respond on a separate thread, so that a stalled download doesn't block other requests. A
    // closed connection isn't an error.
    std::thread::spawn(move || send(request, status, kind, &data));
}

fn send(request: Request, status: u16, kind: &str, data: &[u8]) -> io::Result<()> {
    // tiny_http can leave a new connection waiting until another one closes, so each answer closes
    // its own. Its `Response` would drop that header.
    let length = data.len();
    let body = if *request.method() == Method::Head { &[] } else { data };
    let mut answer = request.into_writer();
    write!(
        answer,
        "HTTP/1.1 {status} {}\r\nContent-Type: {kind}\r\nContent-Length: {length}\r\n\
         Cache-Control: no-store\r\nConnection: close\r\n\r\n",
        StatusCode(status).default_reason_phrase()
    )?;
    answer.write_all(body)?;
    answer.flush()
}

/// JSON for the reload script: the current version and the failing claims.
fn changes(preview: &Preview<'_>, claims: &Claims) -> Vec<u8> {
    let failed = if preview.site.is_ok() { claims.failed() } else { Vec::new() };
    let version = format!("{:016x}", preview.version);
    json!({ "version": version, "failed": failed }).to_string().into_bytes()
}

/// Inserts the reload script into a page.
fn with_script(html: Vec<u8>, version: u64) -> Vec<u8> {
    let html = String::from_utf8_lossy(&html);
    let script = script(version);
    html.replacen("</head>", &format!("{script}\n</head>"), 1).into_bytes()
}

fn script(version: u64) -> String {
    format!(
        "<script type=\"module\" src=\"{}\" data-version=\"{version:016x}\"></script>",
        SCRIPT.0
    )
}

fn error_page(errors: &str, version: u64) -> Vec<u8> {
    let errors = errors.replace('&', "&amp;").replace('<', "&lt;");
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
         <title>The course has errors</title><style>\
         body{{font:1rem/1.5 system-ui,sans-serif;margin:3rem auto;max-width:50rem;padding:0 1rem;color-scheme:light dark}}\
         pre{{white-space:pre-wrap;overflow-wrap:anywhere;border-left:4px solid #c33;padding-left:1rem}}</style>\
         {}</head><body><h1>The course has errors</h1><pre>{errors}</pre>\
         <p>Save a correction, and the page comes back by itself.</p></body></html>\n",
        script(version)
    )
    .into_bytes()
}

fn media_type(name: &str) -> &'static str {
    let types = HashMap::from([
        ("html", "text/html; charset=utf-8"),
        ("css", "text/css; charset=utf-8"),
        ("js", "text/javascript; charset=utf-8"),
        ("json", "application/json"),
        ("webmanifest", "application/manifest+json"),
        ("wasm", "application/wasm"),
        ("svg", "image/svg+xml"),
        ("png", "image/png"),
        ("jpg", "image/jpeg"),
        ("jpeg", "image/jpeg"),
        ("gif", "image/gif"),
        ("webp", "image/webp"),
        ("avif", "image/avif"),
        ("woff2", "font/woff2"),
    ]);
    let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
    types.get(extension).copied().unwrap_or("application/octet-stream")
}

/// Fingerprint of the course folder. Hidden and unrelated files count too, since an extra rebuild
/// is cheap.
fn state(folder: &Path) -> u64 {
    let mut files = Vec::new();
    collect(folder, 0, &mut files);
    files.sort();
    // Include the process ID, so that open pages reload after a server restart.
    files.push(std::process::id().to_string());
    fingerprint(files.join("\n").as_bytes())
}

/// Folder depth of a course: the course itself, its lessons, and their pictures.
const DEPTH: usize = 3;

fn collect(folder: &Path, depth: usize, files: &mut Vec<String>) {
    let Ok(entries) = std::fs::read_dir(folder) else { return };
    for entry in entries.flatten() {
        // The file may be gone by now, since editors replace files when saving.
        let Ok(metadata) = entry.metadata() else { continue };
        let path = entry.path();
        if metadata.is_dir() && depth + 1 < DEPTH {
            collect(&path, depth + 1, files);
        } else if metadata.is_file() {
            let changed = metadata.modified().ok();
            files.push(format!("{} {} {changed:?}", path.display(), metadata.len()));
        }
    }
}
