// Reads the options of an embedded lab from its address, and talks to the page around it (docs/embedding.md). It replaces
// theme.js, and is small and blocking as that is: the theme must be set before the first paint.
{
  // `#v1.…` is a link, which boot.js opens. Any other fragment holds options, which no server gets to see.
  const fragment = /^#v\d/.test(location.hash) ? "" : location.hash.slice(1);
  const asked = new URLSearchParams(`${location.search.slice(1)}&${fragment}`);
  const PANELS = ["tools", "terminal", "keys", "logs", "events", "messages", "clients", "charts", "node", "settings", "none"];
  const VIEWS = ["cluster", "copies", "history", "seats", "disks", "availability", "clients"];
  const PARTS = ["diagnosis", "views", "legend", "timeline", "terminal", "tabs", "tools", "link", "none"];
  const SPEEDS = ["story", "1/1000", "1/100", "1/50", "1/20", "1/10", "1/5", "1/2", "1", "3", "10", "100", "1000", "max"];
  const isWhole = (/** @type {string} */ value) => /^\d+$/.test(value);
  /**
   * What each option can be: a list, or a test with words for it; null is any text.
   * @type {Record<string, string[] | [(value: string) => boolean, string] | null>}
   */
  const OPTIONS = {
    nodes: [isWhole, "a number from 1 to 7"],
    seed: [isWhole, "a whole number"],
    script: null,
    panel: PANELS,
    view: VIEWS,
    speed: [(value) => SPEEDS.includes(value) || Number(value) > 0, `one of ${SPEEDS.join(", ")}`],
    theme: ["light", "dark"],
    paused: ["", "true", "false", "yes", "no", "1", "0", "paused"],
    parts: [(value) => value.split(/[ ,]+/).every((part) => PARTS.includes(part)), `some of ${PARTS.join(", ")}`],
    task: null,
    goal: null,
    story: null,
  };
  /** What is wrong with the address. @type {string[]} */
  const mistakes = [];
  for (const [name, value] of asked) {
    const rule = OPTIONS[name];
    if (rule === undefined) mistakes.push(`no option is called ${name}; there are ${Object.keys(OPTIONS).join(", ")}`);
    else if (rule !== null) {
      const [test, words] = typeof rule[0] === "function" ? rule : [(/** @type {string} */ value) => rule.includes(value), `one of ${rule.join(", ")}`];
      if (!(/** @type {(value: string) => boolean} */ (test)(value))) mistakes.push(`${name}=${value}: it can be ${words}`);
    }
  }
  if (asked.has("task") !== asked.has("goal")) mistakes.push("task and goal belong together: add the other one");
  const number = (/** @type {string} */ name) => (asked.has(name) && !isNaN(Number(asked.get(name))) ? Number(asked.get(name)) : null);
  // The page names speeds below 1 as fractions: 0.2 is 1/5.
  const speed = number("speed");
  const isSlow = speed !== null && speed > 0 && speed < 1;
  /** @type {EmbedOptions} */
  const options = {
    nodes: number("nodes"),
    seed: number("seed"),
    script: asked.has("script") ? asked.getAll("script").join("\n") : null,
    panel: asked.get("panel"),
    view: asked.get("view"),
    speed: isSlow ? `1/${Math.round(1 / speed)}` : asked.get("speed"),
    paused: asked.has("paused") && !["false", "no", "0"].includes(asked.get("paused") ?? "") ? "yes" : null,
    task: asked.get("task"),
    goal: asked.get("goal"),
    story: asked.get("story"),
  };
  const root = document.documentElement;
  // The frame comes with a picture of the usual cluster: these begin with another one.
  const isOther = fragment !== location.hash.slice(1) || ["nodes", "seed", "script", "story", "view"].some((name) => asked.has(name));
  if (isOther) root.dataset.firstPicture = "hidden";
  const theme = asked.get("theme");
  if (theme === "light" || theme === "dark") root.dataset.theme = theme;
  if (asked.has("parts")) root.dataset.parts = asked.get("parts")?.replaceAll(",", " ");
  // The page around the frame may change only the address.
  addEventListener("hashchange", () => location.reload());

  // To the page around the frame: `{ raftLab: "ready" }`, `{ raftLab: "goal" }`, `{ raftLab: "error", message }`.
  const tell = (/** @type {string} */ what, detail = {}) => {
    if (parent !== window) parent.postMessage({ raftLab: what, ...detail }, "*");
  };
  tell("loaded");
  new MutationObserver(() => {
    if (root.dataset.lab === "broken") tell("error", { message: "The simulator isn’t running.", stopped: true });
  }).observe(root, { attributes: true, attributeFilter: ["data-lab"] });
  globalThis.raftLabFrame = { options, tell };
  // From that page: `{ raftLab: "theme", theme }` and `{ raftLab: "run", lines }`.
  addEventListener("message", ({ source, data }) => {
    if (source !== parent || parent === window) return;
    if (data?.raftLab === "theme" && ["light", "dark"].includes(data.theme) && root.dataset.theme !== data.theme) {
      root.dataset.theme = data.theme;
      globalThis.raftLab?.themeChanged();
    }
    if (data?.raftLab === "run" && typeof data.lines === "string") {
      globalThis.raftLab?.playLines(data.lines);
    }
  });

  // A frame in a strict sandbox may not load modules: then the first picture is all there is.
  const giveUp = (/** @type {Event} */ { target }) => {
    if (!(target instanceof HTMLScriptElement) || root.dataset.lab !== undefined) return;
    for (const note of document.querySelectorAll(".first-picture-time")) note.textContent = note.getAttribute("data-blocked");
    delete root.dataset.firstPicture;
    tell("error", { message: "This frame may not load the simulator: sandbox needs allow-same-origin.", stopped: true });
  };
  addEventListener("error", giveUp, true);

  // The author of the page sees a mistake in the frame, where it was made.
  addEventListener("DOMContentLoaded", () => {
    for (const mistake of mistakes) {
      console.warn(`Raft Lab: ${mistake}`);
      const note = Object.assign(document.createElement("p"), { className: "embed-mistake", role: "alert" });
      note.textContent = `In the address of this frame: ${mistake}.`;
      document.body.prepend(note);
      tell("error", { message: mistake });
    }
  });
}
