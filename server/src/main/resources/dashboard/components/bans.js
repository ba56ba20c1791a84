/** @import { Page } from "../lib/page.js" */
import { NONE, dateTime } from "../lib/format.js";
import { navigate } from "../lib/url.js";
import { actionButton, change } from "./dialogs.js";
import { field, input, select } from "./forms.js";
import { table } from "./table.js";
import { card, name } from "./widgets.js";

/** @type {Record<string, string>} */
const KINDS = { "client-id": "Client id", user: "User", address: "Address" };

/** @param {string} [clientId] */
export function banButton(clientId) {
  return actionButton({
    label: "Ban",
    destructive: true,
    question: () => "Matching clients are disconnected, and cannot connect while the ban lasts.",
    fields: () => [
      field("Ban by", select("kind", KINDS)),
      field(
        "Value",
        input("value", { required: true, value: clientId }),
        "An address may be a range, such as 192.0.2.0/24.",
      ),
      field("Duration", input("duration", { placeholder: "Until it is lifted" }), "Such as 1h."),
      field("Reason", input("reason")),
    ],
    async run({ kind, value, duration, reason }) {
      const body = {
        kind,
        value: value === clientId ? value : value.trim(),
        duration: duration.trim() || undefined,
        reason,
      };
      await change("POST", "/bans", { body });
      navigate("clients");
      return "Banned.";
    },
  });
}

/** @param {Api.Ban[]} bans @param {Page} page */
export function bansCard(bans, page) {
  return (
    bans.length > 0 &&
    card(
      "Bans",
      table(bans, (ban) => `${ban.kind} ${ban.value}`, {
        Banned: (ban) => name(ban.value),
        Kind: (ban) => KINDS[ban.kind],
        Since: (ban) => dateTime(ban["created-at"]),
        Until: (ban) => (ban.until ? dateTime(ban.until) : "It is lifted"),
        Details: (ban) => ban.reason || NONE,
        Action: (ban) => liftButton(ban, page),
      }),
    )
  );
}

/** @param {Api.Ban} ban @param {Page} page */
function liftButton({ kind, value }, page) {
  return actionButton({
    label: "Lift",
    question: () => ["Let ", name(value), " connect again?"],
    async run() {
      await change("DELETE", "/bans", { query: { kind, value } });
      page.refresh();
      return "Ban lifted.";
    },
  });
}
