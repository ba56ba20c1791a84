import { authenticate } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { field, form, input } from "./forms.js";
import { brand, notice } from "./widgets.js";

/** @param {(user: Api.User) => void} onLogin @param {string} [reason] why the user was logged out */
export function loginScreen(onLogin, reason) {
  const token = input("token", { type: "password", required: true, autocomplete: "current-password" });
  async function submit() {
    const value = token.value.trim().replace(/^Bearer\s+/i, "");
    if (!/^[!-~]+$/.test(value)) throw new Error("This is not a token: it has spaces or non-ASCII characters.");
    onLogin(await authenticate(value));
  }
  return h(
    "main.login",
    h(
      "div.stack",
      brand(),
      h("h1", "Log in"),
      reason && notice("warn", reason),
      h("section.card", form({ label: "Log in", submit }, field("Access token", token))),
      h(
        "p.muted",
        "The broker's own is in the file ",
        h("code", "admin.token"),
        " in its data directory. If it has a tokens file, an administrator creates one with ",
        h("code", "rotamq token create"),
        ".",
      ),
    ),
  );
}
