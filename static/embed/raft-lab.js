// The element <raft-lab>: a live cluster in any page, with a script tag and one line of HTML (docs/embedding.md).
//
//   <script type="module" src="https://lab.example/raft-lab.js"></script>
//   <raft-lab nodes="3" script="crash leader">Three nodes. Their leader has crashed.</raft-lab>
//
// It is a frame with the page embed.html beside this file. Nothing is loaded until the reader comes near. Until then,
// without scripts and on paper, the element's own text is there.
//
// Some tools load it as a module and some as a plain script, so it is in a block, and finds its own address in the page.

{
  const own = [...document.scripts].find(({ src }) => /\/raft-lab[^/]*\.js(\?|$)/.test(src));
  const FOLDER = own?.src ?? document.baseURI;
  // Attributes that are neither options nor mistakes: the element's own, and those of HTML and of frameworks.
  const OTHERS = /^(height|theme|story|src|class|tabindex|markdown|_.*|.*[-:@].*)$/;
  const HEIGHT = 480;
  // Time that a frame has to say that it is the lab.
  const ANSWER_MS = 3_000;

  const STYLE = `
    :host { display: block; margin-block: 1em; }
    :host([hidden]) { display: none; }
    iframe { display: block; width: 100%; border: 0; }
    iframe[hidden] { display: none; }
    .text { display: block; box-sizing: border-box; padding: 1em; }
    .text[data-covered] { position: absolute; width: 1px; height: 1px; padding: 0; overflow: hidden; clip-path: inset(50%); }
    @media print {
      :host { break-inside: avoid; }
      .text, .text[data-covered] { position: static; width: auto; height: auto; min-height: 0 !important; padding: 1em; clip-path: none; }
      iframe:not([data-ready]), iframe[data-ready] + ::slotted(img) { display: none; }
    }
  `;

  /**
   * Whether the page around an element is dark: the first background behind it decides, whatever the page calls its theme.
   * @param {Element} element
   */
  function isDark(element) {
    for (let at = /** @type {Element | null} */ (element); at; at = at.parentElement) {
      const [red, green, blue, alpha = 1] = (getComputedStyle(at).backgroundColor.match(/[\d.]+/g) ?? []).map(Number);
      if (red !== undefined && alpha > 0.5) return 0.299 * red + 0.587 * (green ?? 0) + 0.114 * (blue ?? 0) < 128;
    }
    // Nothing is painted: then the browser's own background is there.
    return getComputedStyle(element).colorScheme.includes("dark") && matchMedia("(prefers-color-scheme: dark)").matches;
  }

  /**
   * The story in an element's children: each <p> is a sentence, and each <pre> has the lines that come before the next one.
   * @param {Element} element
   */
  const storyIn = (element) =>
    [...element.children]
      .map((child) => {
        const text = (child.textContent ?? "").trim();
        return child.localName === "pre" ? text.replaceAll(/^\s*(\$ )?/gm, "$ ") + "\n" : `${text.replaceAll(/\s+/g, " ")}\n\n`;
      })
      .join("");

  class RaftLab extends HTMLElement {
    static observedAttributes = ["theme", "height"];

    /** @type {HTMLIFrameElement | null} */
    #frame = null;
    #text = document.createElement("slot");
    /** Stops what watches the page. @type {(() => void)[]} */
    #ends = [];
    #note = document.createElement("small");
    /** Lines that were given before the cluster ran. @type {string[]} */
    #waiting = [];
    #hasAnswered = false;

    constructor() {
      super();
      const root = this.attachShadow({ mode: "open" });
      const style = new CSSStyleSheet();
      style.replaceSync(STYLE);
      root.adoptedStyleSheets = [style];
      this.#text.className = "text";
      root.append(this.#text, this.#note);
    }

    connectedCallback() {
      const near = new IntersectionObserver(
        (entries) => {
          if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
          near.disconnect();
          this.#open();
        },
        { rootMargin: "400px" },
      );
      near.observe(this);
      this.#ends.push(() => near.disconnect());
      this.#text.style.minHeight = this.#height;
    }

    disconnectedCallback() {
      for (const end of this.#ends.splice(0)) end();
      this.#frame?.remove();
      this.#frame = null;
      delete this.#text.dataset.covered;
    }

    attributeChangedCallback() {
      if (!this.#frame) return;
      this.#frame.style.height = this.#height;
      this.#tellTheme();
    }

    /** Runs lines of the lab's language: `element.run("crash leader")`. @param {string} lines */
    run(lines) {
      if (this.#isReady) this.#post({ raftLab: "run", lines });
      else this.#waiting.push(lines);
    }

    get #isReady() {
      return this.#frame?.dataset.ready !== undefined;
    }

    #begin() {
      this.#frame?.setAttribute("data-ready", "");
      this.#tellTheme();
      if (this.#waiting.length > 0) this.run(this.#waiting.splice(0).join("\n"));
    }

    /** Shows the element's own text instead of the frame, and the reason. @param {string} message */
    #giveUp(message) {
      if (this.#frame) this.#frame.hidden = true;
      delete this.#text.dataset.covered;
      this.#text.style.minHeight = "";
      this.#note.textContent = `Raft Lab: ${message}`;
    }

    /** @param {string} message */
    #fail(message) {
      this.#giveUp(message);
      this.#tell("error", { message });
    }

    get #height() {
      return `${Number.parseInt(this.getAttribute("height") ?? "") || HEIGHT}px`;
    }

    get #theme() {
      const theme = this.getAttribute("theme");
      return theme === "light" || theme === "dark" ? theme : isDark(this) ? "dark" : "light";
    }

    /** @param {object} message */
    #post(message) {
      // Nothing in it is secret.
      this.#frame?.contentWindow?.postMessage(message, "*");
    }

    #tellTheme() {
      this.#post({ raftLab: "theme", theme: this.#theme });
    }

    /** The options for the frame's address. */
    async #options() {
      const options = new URLSearchParams();
      // The frame names those that it doesn't know.
      for (const { name, value } of this.attributes) {
        if (!OTHERS.test(name) && !(name in HTMLElement.prototype)) options.set(name, value);
      }
      options.set("theme", this.#theme);
      const story = this.getAttribute("story");
      if (story === "") options.set("story", storyIn(this));
      else if (story !== null) {
        const answer = await fetch(new URL(story, document.baseURI));
        if (!answer.ok) throw new Error(`the story ${story} is not there`);
        options.set("story", await answer.text());
      }
      return options;
    }

    async #open() {
      let options;
      try {
        options = await this.#options();
      } catch (error) {
        this.#fail(`${error instanceof Error ? error.message : error}.`);
        return;
      }
      if (!this.isConnected || this.#frame) return;
      const frame = document.createElement("iframe");
      // In the fragment, no option is sent to a server.
      const folder = this.hasAttribute("src") ? new URL(this.getAttribute("src") ?? "", document.baseURI) : FOLDER;
      frame.src = `${new URL("embed.html", folder)}#${options}`;
      frame.title = this.title || (this.textContent ?? "").trim().replaceAll(/\s+/g, " ").slice(0, 200) || "A cluster of etcd servers";
      frame.style.height = this.#height;
      // A page of the host that says "not found" loads, too.
      const check = () => this.#hasAnswered || this.#fail(`there is no lab at ${new URL("embed.html", folder)}.`);
      frame.addEventListener("load", () => setTimeout(check, ANSWER_MS));
      this.#frame = frame;
      this.#text.before(frame);
      this.#text.dataset.covered = "";
      this.#watch();
    }

    #watch() {
      const hear = (/** @type {MessageEvent} */ { source, data }) => {
        if (source !== this.#frame?.contentWindow || typeof data?.raftLab !== "string") return;
        const { raftLab: what, ...detail } = data;
        if (what === "ready") this.#begin();
        if (what === "error" && detail.stopped && !this.#isReady) this.#giveUp(detail.message);
        if (what === "loaded") this.#hasAnswered = true;
        if (["ready", "goal", "error"].includes(what)) this.#tell(what, detail);
      };
      // Pages change their theme by an attribute, often with a transition.
      const look = () => {
        this.#tellTheme();
        setTimeout(() => this.#tellTheme(), 500);
      };
      const attributes = new MutationObserver(look);
      for (const element of [document.documentElement, document.body]) attributes.observe(element, { attributes: true });
      const system = matchMedia("(prefers-color-scheme: dark)");
      addEventListener("message", hear);
      system.addEventListener("change", look);
      this.#ends.push(
        () => removeEventListener("message", hear),
        () => system.removeEventListener("change", look),
        () => attributes.disconnect(),
      );
    }

    /**
     * @param {string} what
     * @param {object} detail
     */
    #tell(what, detail) {
      // At the window, `error` would count as a script's failure.
      this.dispatchEvent(new CustomEvent(what, { bubbles: what !== "error", detail }));
    }
  }

  if (!customElements.get("raft-lab")) customElements.define("raft-lab", RaftLab);
}
