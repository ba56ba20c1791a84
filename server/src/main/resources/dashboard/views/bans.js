/** @import { Page } from "../lib/page.js" */
import { actionButton, change } from "../components/dialogs.js";
import { field, input, select } from "../components/forms.js";
import { PagedList } from "../components/paged-list.js";
import { table } from "../components/table.js";
import { empty, heading, name } from "../components/widgets.js";
import { NONE, dateTime } from "../lib/format.js";
import { navigate } from "../lib/url.js";

/** @type {Record<string, string>} */
const KINDS = { "client-id": "Client id", user: "User", address: "Address" };

/** @param {Page} page */
export function bansView(page) {
  const list = new PagedList(page, { title: "Bans" });
  page.poll(5000, async (get) => {
    /** @type {{ items: Api.Ban[] }} */
    const all = await get("/bans");
    const search = list.search.toLowerCase();
    const items = all.items.filter((ban) => `${ban.value} ${ban.reason}`.toLowerCase().includes(search));
    const none = empty("Nobody is banned", "A ban keeps a client id, a user or an address out, on all nodes.");
    list.show({ items, total: items.length, "next-cursor": null }, (bans) => bansTable(bans, page), none);
  });
  return [heading("Bans", "The bans in force, newest first.", banButton({ done: page.refresh })), list.element];
}

/** @param {{ clientId?: string, done?: () => void }} [options] */
export function banButton({ clientId, done = () => navigate("bans") } = {}) {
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
      done();
      return "Banned.";
    },
  });
}

/** @param {Api.Ban[]} bans @param {Page} page */
function bansTable(bans, page) {
  return table(bans, (ban) => `${ban.kind} ${ban.value}`, {
    Banned: (ban) => name(ban.value),
    Kind: (ban) => KINDS[ban.kind],
    Since: (ban) => dateTime(ban["created-at"]),
    Until: (ban) => (ban.until ? dateTime(ban.until) : "It is lifted"),
    Details: (ban) => ban.reason || NONE,
    Action: (ban) => liftButton(ban, page),
  });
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
