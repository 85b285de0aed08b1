// ESLint for all JavaScript of the project; `cargo xtask test javascript` runs it from the top folder.

import js from "@eslint/js";
import globals from "globals";

export default [
  { ignores: ["**/node_modules/", "dist/", "target/"] },
  js.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      eqeqeq: "error",
      "no-unused-vars": ["error", { argsIgnorePattern: "^_", ignoreRestSiblings: true }],
      "no-var": "error",
      "prefer-const": ["error", { destructuring: "all" }],
    },
  },
  { files: ["static/**/*.js", "crates/**/*.js"], languageOptions: { globals: { ...globals.browser, raftLab: "readonly" } } },
  { files: ["static/start/theme.js", "static/embed/*.js"], languageOptions: { sourceType: "script" } },
  // Tests also contain functions that run in the page, so they use its globals.
  {
    files: ["**/*.mjs"],
    languageOptions: {
      globals: { ...globals.node, ...globals.browser, raftLab: "readonly", program: "readonly", drawnWords: "readonly" },
    },
  },
];
