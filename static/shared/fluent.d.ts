// The build fetches this library and publishes it as `fluent.js` (xtask/src/pages/scripts.rs).
export * from "../../tests/browser/node_modules/@fluent/bundle/esm/index.js";
