// The lessons of the built page in order, read from their own pages, so new lessons are tested automatically.

import { readdir, readFile } from "node:fs/promises";
import path from "node:path";

import { dist, TEXTS } from "./harness.mjs";

const OTHERS = ["embed.html", "index.html", "sandbox.html", ...TEXTS];

export const lessons = [];
for (const name of (await readdir(dist)).sort()) {
  if (!name.endsWith(".html") || OTHERS.includes(name)) continue;
  const html = await readFile(path.join(dist, name), "utf8");
  const [, data] = /<script type="application\/json" id="lesson">([\s\S]*?)<\/script>/.exec(html);
  lessons.push({ name, ...JSON.parse(data) });
}
lessons.sort((one, other) => one.number - other.number);
