// A page's script names the globals that it takes from another script in a comment: /* global at */
import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { files: ["daemon/**"], ignores: ["daemon/test/**"], languageOptions: { globals: globals.browser } },
  { files: ["hack/**", "daemon/test/**", "controllers/test/**"], languageOptions: { globals: globals.node } },
];
