// Where this copy of the course keeps things in the browser.
//
// Copies in different folders of one host (`/course-a/`, `/course-b/`) share its storage, so every name carries
// the folder: `raft-lab:/course-a/:progress`. Names used to have no folder (`raft-lab:progress`). Each copy takes
// those entries over at its first visit, once, and leaves them where they are for the others.
//
// A course can have a name for this (`storage` in `course.toml`): `raft-lab:/@my-course:progress`. Then its readers keep
// their progress when it moves to another folder.
//
// Every function here throws where storage is forbidden, and `set` where it is full.

const OLD = "raft-lab:";
// This file is in the copy's folder, whichever way the address of the page is written.
const COURSE = document.documentElement.dataset.course;
/** The frame around this page, in a package for learning platforms. Each of their readers has separate entries. */
export const platform = /** @type {HTMLElement | null} */ (frameElement?.hasAttribute("data-platform") ? frameElement : null);
const READER = platform ? `#${encodeURIComponent(platform.dataset.reader ?? "")}` : "";
const OWN = `${OLD}${COURSE ? `/@${COURSE}` : folder(new URL(".", import.meta.url).pathname)}${READER}:`;
// The old entries that were too large to copy, one a line. They are read where they are.
const TAKEN_OVER = `${OWN}taken-over`;
// Storage holds some 5 million characters. More copies than this could fill it.
const COPIED_CHARACTERS_MAX = 1_000_000;

/** @param {string} path */
function folder(path) {
  const single = path.replace(/\/{2,}/g, "/");
  try {
    return decodeURI(single);
  } catch {
    return single;
  }
}

/**
 * Whether an entry is from before names had a folder. The theme is one choice for all copies.
 * @param {string} key
 */
const isOld = (key) => !COURSE && !platform && key.startsWith(OLD) && !key.startsWith(`${OLD}/`) && key !== `${OLD}theme`;

function takeOver() {
  const texts = Object.entries(localStorage).filter(([key]) => isOld(key));
  let room = COPIED_CHARACTERS_MAX;
  /** @type {string[]} */
  const left = [];
  // The smallest first: progress matters more than a long run.
  for (const [key, text] of texts.sort(([, one], [, other]) => one.length - other.length)) {
    const own = OWN + key.slice(OLD.length);
    room -= text.length;
    try {
      if (room < 0) throw new RangeError("too large to copy");
      // Another tab may be ahead, and its reader already at work.
      if (localStorage.getItem(own) === null) localStorage.setItem(own, text);
    } catch {
      left.push(key.slice(OLD.length));
    }
  }
  rememberLeft(left);
  return left;
}

/** @param {string[]} left */
function rememberLeft(left) {
  const text = left.join("\n");
  try {
    if (localStorage.getItem(TAKEN_OVER) !== text) localStorage.setItem(TAKEN_OVER, text);
  } catch {
    // Full: the next visit tries again.
  }
}

// The names that are still read from the old entries.
function leftBehind() {
  const text = localStorage.getItem(TAKEN_OVER);
  return text === null ? takeOver() : text.split("\n").filter(Boolean);
}

/**
 * The text kept under a name, or null.
 * @param {string} name
 */
export function get(name) {
  const left = leftBehind();
  return localStorage.getItem(OWN + name) ?? (left.includes(name) ? localStorage.getItem(OLD + name) : null);
}

/**
 * Keeps a text under a name.
 * @param {string} name
 * @param {string} text
 */
export function set(name, text) {
  const left = leftBehind();
  localStorage.setItem(OWN + name, text);
  rememberLeft(left.filter((other) => other !== name));
}

/**
 * Deletes the text kept under a name.
 * @param {string} name
 */
export function remove(name) {
  const left = leftBehind();
  localStorage.removeItem(OWN + name);
  // Without this, the old entry would come back.
  rememberLeft(left.filter((other) => other !== name));
}

/** All names under which something is kept. */
export function names() {
  const left = leftBehind();
  const own = Object.keys(localStorage).filter((key) => key.startsWith(OWN) && key !== TAKEN_OVER);
  return [...new Set([...own.map((key) => key.slice(OWN.length)), ...left])];
}

/**
 * Calls `tell` with the name of what another tab of this copy changed, or without one if it may be anything.
 * @param {(name?: string) => void} tell
 */
export const onChangeElsewhere = (tell) =>
  addEventListener("storage", ({ key }) => {
    if (key === null) tell();
    else if (key.startsWith(OWN)) tell(key.slice(OWN.length));
  });
