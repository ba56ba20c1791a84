/** @import { Page } from "../lib/page.js" */
import { actionButton, change } from "../components/dialogs.js";
import { field, input, select } from "../components/forms.js";
import { PagedList } from "../components/paged-list.js";
import { table } from "../components/table.js";
import { empty, heading, name } from "../components/widgets.js";
import { NONE, dateTime, plural } from "../lib/format.js";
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

/**
 * @param {{ client?: Record<string, string | undefined>, done?: () => void }} [options] `client` has a client's value
 * for each kind of ban
 */
export function banButton({ client, done = () => navigate("bans") } = {}) {
  return actionButton({
    label: "Ban",
    destructive: true,
    question: () => "Matching clients are disconnected, and cannot connect while the ban lasts.",
    fields() {
      const kind = select("kind", KINDS);
      const value = input("value", { required: true, value: client?.["client-id"] });
      if (client) kind.onchange = () => (value.value = client[kind.value] ?? "");
      return [
        field("Ban by", kind),
        field("Value", value, "An address may be a range, such as 192.0.2.0/24."),
        field("Duration", input("duration", { placeholder: "Until it is lifted" }), "Such as 1h."),
        field("Reason", input("reason")),
      ];
    },
    async run({ kind, value, duration, reason }) {
      const body = {
        kind,
        value: value === client?.[kind] ? value : value.trim(),
        duration: duration.trim() || undefined,
        reason,
      };
      /** @type {{ disconnected: number }} */
      const { disconnected } = await change("POST", "/bans", { body });
      done();
      return `Banned. ${disconnected ? `Disconnected ${plural(disconnected, "client")}` : "No connected client matches"}.`;
    },
  });
}

/** @param {Api.Ban[]} bans @param {Page} page */
function bansTable(bans, page) {
  return table(bans, (ban) => `${ban.kind} ${ban.value}`, {
    Banned: (ban) => name(ban.value),
    Kind: (ban) => KINDS[ban.kind],
    Since: (ban) => dateTime(ban["created-at"]),
    Until: (ban) => (ban.until ? dateTime(ban.until) : "No end"),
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
