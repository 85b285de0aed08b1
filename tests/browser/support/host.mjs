// A plain static host for the built page, as courses use it: under a path, and with the content policy as a header,
// so that no inline script or style can slip in. With `good` it compresses, and lets browsers cache files that are
// named after their content. Otherwise every visit loads the page again.

import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, gzipSync } from "node:zlib";

const here = path.dirname(fileURLToPath(import.meta.url));

/// The folder of the built site: by default the one that `cargo xtask test page` builds.
export const dist = process.env.RAFT_LAB_DIST ?? path.join(here, "../../../target/raft-lab/test/site");

/// The content policy: no inline scripts, no inline styles, nothing from other hosts.
export const policy =
  "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; font-src 'self'; " +
  "img-src 'self' data:; connect-src 'self'; manifest-src 'self'; worker-src 'self'";

const BASE = "/docs/raft-lab/";
// A second copy of the course, in another folder of the same host.
const COPY = "/docs/copy/";

/// The key in the browser's storage under which the page in the first folder stores `name`.
export const stored = (name) => `raft-lab:${BASE}:${name}`;

const TYPES = {
  ".css": "text/css",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".json": "application/json",
  ".md": "text/plain; charset=utf-8",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
  ".wasm": "application/wasm",
  ".webmanifest": "application/manifest+json",
  ".woff2": "font/woff2",
};

// These formats are already compressed.
const COMPRESSED = new Set([".png", ".woff2"]);

const encoders = { br: (content) => brotliCompressSync(content), gzip: (content) => gzipSync(content) };

// The best encoding that the browser accepts.
const encodingFor = (request) =>
  ["br", "gzip"].find((name) => request.headers["accept-encoding"]?.split(/[ ,]+/).includes(name));

// Sends a page in small pieces, as it arrives over a slow line.
const PIECE = 4096;
const PAUSE_MS = 80;

async function sendSlowly(response, content) {
  for (let from = 0; from < content.length; from += PIECE) {
    response.write(content.subarray(from, from + PIECE));
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
  response.end();
}

function answerer({ good, slow, distanceMs, hasPolicy, folder: dist }) {
  // Compressing the program takes a second, so do it only once.
  const encoded = new Map();
  const encode = (file, encoding, content) => {
    const key = `${encoding} ${file}`;
    if (!encoded.has(key)) encoded.set(key, encoders[encoding](content));
    return encoded.get(key);
  };
  return async (request, response) => {
    const name = decodeURIComponent(new URL(request.url, "http://host").pathname);
    const headers = { ...(hasPolicy && { "Content-Security-Policy": policy }), "Cache-Control": "no-store" };
    const folder = [BASE, COPY].find((folder) => name.startsWith(folder));
    const file = path.join(dist, name.slice(folder?.length) || "index.html");
    const ours = folder !== undefined && file.startsWith(dist);
    const content = ours ? await readFile(file).catch(() => null) : null;
    if (content === null) {
      response.writeHead(404, headers).end();
      return;
    }
    const extension = path.extname(file);
    headers["Content-Type"] = TYPES[extension] ?? "application/octet-stream";
    if (slow && extension === ".html") {
      response.writeHead(200, headers);
      await sendSlowly(response, content);
      return;
    }
    if (!good) {
      response.writeHead(200, headers).end(content);
      return;
    }
    await new Promise((resolve) => setTimeout(resolve, distanceMs));
    headers["Cache-Control"] = extension === ".html" ? "no-cache" : "public, max-age=31536000, immutable";
    headers.Vary = "Accept-Encoding";
    const encoding = COMPRESSED.has(extension) ? undefined : encodingFor(request);
    const body = encoding === undefined ? content : encode(file, encoding, content);
    if (encoding !== undefined) headers["Content-Encoding"] = encoding;
    response.writeHead(200, { ...headers, "Content-Length": body.length }).end(body);
  };
}

/// A port on this machine that nothing listens on.
export const freePort = () =>
  new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });

/// Serves the page; with `good`, compressed and cached, each file after `distanceMs`; with `slow`, pages in small
/// pieces; with `folder`, another page than the built one; without `hasPolicy`, no header with the policy.
/// Returns `{ base, copy, stop }`: the addresses of the page's folder and of the second copy, and a function that
/// stops the host.
export async function serve({ good = false, slow = false, distanceMs = 0, hasPolicy = true, folder = dist } = {}) {
  const server = createServer(answerer({ good, slow, distanceMs, hasPolicy, folder }));
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const origin = `http://127.0.0.1:${server.address().port}`;
  return {
    base: origin + BASE,
    copy: origin + COPY,
    async stop() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
