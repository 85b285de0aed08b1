// What the page's scripts share by way of `globalThis`, and the data that the build writes into the page.

/** What the WebAssembly programs call: `host.js` implements it, and `src/platform/host.rs` imports it. */
interface RaftLab {
  /** Registers the lab's listeners, once it is running. */
  connect(program: Program): void;
  panic(message: string): void;
  /** Loads the deferred part of the program before it returns, or throws (`deferred.js`). */
  loadDeferred(): void;

  // Saving (`sessions.js`).
  /** Reports a session's text, and whether the reader has acted since the last report. */
  keep(id: string, text: string, hasActed: boolean): void;
  /** The saved text of a session. */
  kept(id: string): string | null;
  sessionRestored(id: string, text: string): void;
  sessionLinked(id: string): void;
  sessionTooLong(): void;
  forgetSession(id: string): void;
  setSessionAside(id: string): void;
  damagedSession(id: string): string | null;
  saveValue(name: string, value: string): void;
  savedValue(name: string): string | null;

  // The text beside the lab (`goals.js`).
  reportGoals(reached: string[], own: string[], lines: number | undefined): void;
  reportCase(name: string, swaps: string[]): void;
  reportCoaching(goal: string, state: Coaching["state"], done: number, note: string): void;
  reportRun(goal: string, session: string, lines: number, played: boolean): void;
  focusGoal(): void;
  resumeAddress(): string;
  resumeLabel(): string;

  // Links and files (`share.js`).
  linkFragment(): string | null;
  linkText(): string | null;
  copyText(text: string, done: OnShared): void;
  copyLink(text: string, place: string, done: OnShared): void;
  copyFrame(text: string, done: OnShared): void;
  openInLab(text: string, done: OnShared): void;
  saveFile(name: string, text: string): void;
  chooseFile(done: OnFileChosen): void;

  // An embedded lab (`embed.js`).
  embedOptions(): EmbedOptions | undefined;
  frameReady(): void;
  frameGoalReached(): void;
  frameFailed(message: string): void;

  // Widgets and charts (`widget-loader.js`).
  makeWidget(section: HTMLElement): void;
  announceNews(): void;

  // For the widgets' program. `ask` and `act` do nothing while the lab isn't running.
  ask(question: Uint8Array, reply: (answer: Uint8Array) => void): void;
  act(lines: string): void;
  onNews(listener: () => void): void;
  /** Fires `change` when the reader chooses a theme. */
  theme(): EventTarget;

  // For `embed.js`, which can't import modules.
  playLines(lines: string): void;
  themeChanged(): void;

}

declare var raftLab: RaftLab;

/** The listeners of the lab's program (`src/platform/host.rs`). Each call queues a request and returns at once. */
interface Program {
  runExample(lines: string): void;
  typeExample(lines: string): void;
  playLines(lines: string): void;
  undoExample(): void;
  openCase(goal: string): void;
  restartCase(goal: string): void;
  leaveCase(): void;
  setUp(lines: string): void;
  restartGoal(goal: string): void;
  showStart(): void;
  chooseGoal(goal: string): void;
  showPanel(name: string): void;
  themeChanged(): void;
  saveAsFile(): void;
  changedElsewhere(): void;
  ask(question: Uint8Array, reply: (answer: Uint8Array) => void): void;
  act(lines: string): void;
}

/** Gets the outcome of sharing. The detail is the text for `refused`, its size for `long`, and the reason for `unable`. */
type OnShared = (outcome: "copied" | "refused" | "saved" | "long" | "unable", detail?: string) => void;

/** Gets a file's name, and its text unless the file is too large. */
type OnFileChosen = (name: string, text: string | null) => void;

/** The state of a lesson's goals in the current run. */
interface GoalReport {
  reached: string[];
  /** The goals that the reader reached, rather than the author of a link or file. */
  own: string[];
  /** The number of lines that the reader needed, if the goal has its own cluster. */
  lines: number | undefined;
}

/** The state of the goal that the reader works on. */
interface Coaching {
  goal: string;
  state: "open" | "reached" | "lost" | "undiagnosed" | "misdiagnosed";
  /** The number of its actions that are done. */
  done: number;
  /** The sentence for a near miss, with code between backticks. It may be empty. */
  note: string;
}

/** The cluster that is open. */
interface OpenCase {
  /** The goal's ID, then `~` and the seed for an incident. It is empty for the lesson's cluster. */
  name: string;
  /** The words of an incident that the seed has changed: each written one, then the drawn one. */
  swaps: string[];
}

/** The run that reached a goal. */
interface Run {
  session: string;
  lines: number;
  /** The release of the site in which it reached the goal. Early releases didn't note that. */
  release?: string;
  /** Whether the page played the last line for the reader. */
  played: boolean;
}

/** What `embed.js` provides on the page of an embedded lab. */
declare var raftLabFrame:
  | {
      options: EmbedOptions;
      /** Posts a message to the embedding page. */
      tell(what: "ready" | "goal" | "error", detail: { message: string }): void;
    }
  | undefined;

/** The options in the address of an embedded lab (`docs/embedding.md`). */
interface EmbedOptions {
  nodes: number | null;
  seed: number | null;
  script: string | null;
  panel: string | null;
  view: string | null;
  speed: string | null;
  paused: string | null;
  task: string | null;
  goal: string | null;
  story: string | null;
}

interface Goal {
  id: string;
  /** `reach` it once, or `keep` it true until everything else is reached. */
  kind: "reach" | "keep";
  /** The lines that make its own cluster, if it has one. */
  start?: string;
}

interface Question {
  id: string;
  /** The place of the right choice. */
  answer: number;
  options: string[];
  /** The goal whose experiment answers it. */
  settled_by?: string;
}

/** What scripts read of a lesson's data; the program reads the rest. */
interface LessonData {
  id: string;
  /** Whether fewer lines are better. */
  scored: boolean;
  goals: Goal[];
  predictions: Question[];
}
