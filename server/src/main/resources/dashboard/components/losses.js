import { h } from "../lib/dom.js";
import { dateTime, plural } from "../lib/format.js";
import { sum } from "../lib/rates.js";
import { actionButton, change } from "./dialogs.js";
import { badge, name } from "./widgets.js";

/**
 * A row of "Needs attention". It has no link, since the group or the session has often ended.
 * @param {Api.Loss} loss
 */
export function lossRow(loss) {
  const unnamed = loss.kind === "node" ? "The broker" : `Other ${loss.kind}s`;
  return {
    key: JSON.stringify([loss.reason, loss.kind, loss.name]),
    badge: badge("Messages lost", "bad"),
    where: loss.name === null ? unnamed : [name(loss.name), h("small", loss.kind)],
    text: `${plural(loss.messages, "acknowledged message")} dropped, last at ${dateTime(loss["last-at"])}. ${loss.cause}`,
    fix: loss.fix,
  };
}

/** @param {Api.Overview} overview @param {() => void} refresh */
export function dismissButton({ losses, time }, refresh) {
  const messages = plural(sum(losses.map((loss) => loss.messages)), "lost message");
  return actionButton({
    label: "Dismiss losses",
    question: () => `Stop showing ${messages} here, in rotamq status and in alerts? A new loss is shown again.`,
    async run() {
      await change("DELETE", "/losses", { query: { until: time } });
      refresh();
      return "Dismissed.";
    },
  });
}
