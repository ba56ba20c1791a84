import js from "@eslint/js";
import globals from "globals";

const dashboard = "server/src/main/resources/dashboard/**/*.js";

export default [
  { ignores: ["**/target/", "**/src/*/java/"] },
  js.configs.recommended,
  {
    rules: {
      eqeqeq: "error",
      "prefer-const": "error",
      "no-var": "error",
      "max-depth": ["error", 3],
      "max-lines": ["error", 500],
      "max-lines-per-function": ["error", 60],
    },
  },
  { ignores: [dashboard], languageOptions: { globals: globals.node } },
  {
    files: [dashboard, "integration-tests/src/test/js/browser/**/*.js"],
    languageOptions: { globals: globals.browser },
  },
];
