// Runs the measured code in WebAssembly, in Node.js.
//
//   node bench/host.mjs FOLDER WORD…
//
// FOLDER has the output of wasm-bindgen. Each word is measured in a new instance, whose memory is unused. Each figure
// is printed as `name TAB value`.

import { readFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";

const [folder, ...words] = process.argv.slice(2);
const bytes = await readFile(path.join(folder, "bench_bg.wasm"));
const address = pathToFileURL(path.resolve(folder, "bench.js"));

for (const word of words) {
  // Importing the module again gives a new instance.
  const bench = await import(`${address}?${word}`);
  const { memory } = bench.initSync({ module: bytes });
  const host = {
    seconds: () => performance.now() / 1000,
    bytes: () => memory.buffer.byteLength,
    record: (name, value) => console.log(`${name}\t${value}`),
  };
  if (!bench.measure(word, host)) {
    console.error(`unknown benchmark ${word}`);
    process.exit(2);
  }
}
