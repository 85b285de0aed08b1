// Keeps a whole release of the course in the browser, so that it works without a connection.
//
// All files that a page gets are of the same release. The next one is fetched in the background, and takes over when
// the reader wants it, or when no page of the course is open any more.

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (globalThis));

// The build writes both here. Without files, as while the page is developed, everything comes from the server.
const RELEASE = "";
/** @type {string[]} */
const FILES = [];

const folder = new URL("./", worker.location.href);
// Copies of the course in other folders of this host have names of their own.
const OWN = `raft-lab:${folder.pathname}:`;

async function fetchRelease() {
  const cache = await caches.open(OWN + RELEASE);
  const keep = async (/** @type {string} */ file) => {
    // Only names with a hash never change their content.
    const response = await fetch(new URL(file, folder), { cache: /-[0-9a-f]{16}/.test(file) ? "default" : "no-cache" });
    if (!response.ok) throw new Error(`${file}: ${response.status}`);
    // Browsers refuse an answer that was redirected, as some hosts do with `.html`, so only its content is kept.
    const { headers } = response;
    await cache.put(new URL(file, folder), response.redirected ? new Response(await response.blob(), { headers }) : response);
  };
  await Promise.all(FILES.map(keep));
}

// The release before this one stays for pages that are still open.
async function forgetOldReleases() {
  const releases = (await caches.keys()).filter((name) => name.startsWith(OWN) && name !== OWN + RELEASE);
  await Promise.all(releases.slice(0, FILES.length > 0 ? -1 : undefined).map((name) => caches.delete(name)));
}

/** The names under which a file may be kept. @param {URL} url */
function namesOf({ pathname }) {
  // Hosts show `index.html` for the folder, and some leave `.html` out.
  return pathname.endsWith("/") ? [`${pathname}index.html`] : [pathname, `${pathname}.html`];
}

/** @param {Request} request */
async function answer(request) {
  const current = await caches.open(OWN + RELEASE);
  const names = namesOf(new URL(request.url));
  for (const name of names) {
    const kept = await current.match(name, { ignoreVary: true });
    if (kept) return kept;
  }
  const older = await caches.match(names[0], { ignoreVary: true });
  return older ?? fetch(request);
}

worker.addEventListener("install", (event) => {
  if (FILES.length === 0) worker.skipWaiting();
  event.waitUntil(fetchRelease());
});
worker.addEventListener("activate", (event) => event.waitUntil(Promise.all([forgetOldReleases(), worker.clients.claim()])));
worker.addEventListener("message", ({ data }) => data === "take over" && worker.skipWaiting());
worker.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  if (FILES.length > 0 && method === "GET" && url.startsWith(folder.href)) event.respondWith(answer(event.request));
});
