// What the page's scripts share by way of `globalThis`, and the data that the build writes into the page.

/** What the program asks of the boot file (`src/platform/`). */
interface RaftLab {
  keep(id: string, text: string, acted?: boolean): void;
  unkept(): void;
  keepRun(goal: string, session: string, lines: number, played: boolean): void;
  note(id: string, text: string): void;
  kept(id: string): string | null;
  putAside(id: string): void;
  forget(id: string): void;
  keepFact(name: string, value: string): void;
  keptFact(name: string): string | null;
  share(name: string, ...given: unknown[]): void;
  widget(section: HTMLElement): void;
  tellHost(what: string, message: string): void;
  news(): void;
  linked: { fragment: string; text: string | null } | null;
  panic(message: string): void;
  /** For the tests: the hash of a run from this seed. */
  traceHash?(seed: bigint): string;
}

declare var raftLab: RaftLab;

/** The options in the address of an embedded lab (`docs/embedding.md`). */
declare var raftLabAsked: {
  nodes: number | null;
  seed: number | null;
  script: string | null;
  panel: string | null;
  speed: string | null;
  paused: string | null;
  task: string | null;
  goal: string | null;
  story: string | null;
};

interface Goal {
  id: string;
  /** `reach` it once, or `keep` it true until everything else is reached. */
  kind: "reach" | "keep";
}

interface Question {
  id: string;
  /** The place of the right choice. */
  answer: number;
}

/** What scripts read of a lesson's data; the program reads the rest. */
interface LessonData {
  id: string;
  /** Whether fewer lines are better. */
  scored: boolean;
  goals: Goal[];
  predictions: Question[];
}
