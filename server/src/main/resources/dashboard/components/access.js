// What the views of users, rules and certificates share.
/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";
import { dateTime } from "../lib/format.js";
import { currentRoute, viewUrl } from "../lib/url.js";
import { openDialog } from "./dialogs.js";
import { badge, notice, tabs } from "./widgets.js";

const TABS = { users: "Users", rules: "Access rules", certificates: "Certificates" };

export function accessTabs() {
  const { view } = currentRoute();
  return tabs(
    "Access",
    Object.entries(TABS).map(([target, label]) => ({ label, href: viewUrl(target), current: target === view })),
  );
}

/** @param {Api.AccessOrigin} entry */
export function origin(entry) {
  if (entry.source === "file") return badge("In a file, read-only");
  return [dateTime(entry["changed-at"]), entry["changed-by"] && h("small", `by ${entry["changed-by"]}`)];
}

/** @param {string[]} warnings */
export function warningNotices(warnings) {
  return warnings.map((warning) => notice("warn", warning));
}

/**
 * Shows what the broker tells only once.
 * @param {string} title @param {string} advice @param {Child} content
 */
export function showSecret(title, advice, content) {
  openDialog(title, (close) =>
    h("div.stack.padded", notice("warn", advice), content, h("div.actions", h("button", { onclick: close }, "Close"))),
  );
}
