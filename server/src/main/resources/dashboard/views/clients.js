/** @import { Page } from "../lib/page.js" */
import { actionButton, change, forecast } from "../components/dialogs.js";
import { dropsTable } from "../components/drops.js";
import { select } from "../components/forms.js";
import { PagedList } from "../components/paged-list.js";
import { refusalsTable } from "../components/refusals.js";
import { table } from "../components/table.js";
import {
  badge,
  card,
  diskNotice,
  empty,
  heading,
  limitNote,
  link,
  linkButton,
  name,
  notice,
  properties,
  stat,
} from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE, bytes, dateTime, duration, number } from "../lib/format.js";
import { sum } from "../lib/rates.js";
import { bridgeOf, isBridgeState, parseGroup } from "../lib/topics.js";
import { navigate } from "../lib/url.js";
import { banButton } from "./bans.js";

const NEVER_EXPIRES = 0xffff_ffff;

/** @type {Record<string, string>} */
const LOGINS = {
  anonymous: "Anonymous",
  unverified: "A user name that nothing checked",
  password: "Password",
  token: "Token",
  certificate: "Client certificate",
  http: "HTTP hook",
  admin: "The test client of an admin",
};

/** @param {Page} page */
export function clientsView(page) {
  const list = new PagedList(
    page,
    { title: "Clients" },
    select("state", { "": "Any state", connected: "Connected", offline: "Offline", "rate-limited": "Rate-limited" }),
  );
  const refusals = h("div");
  page.poll(3000, async (get) => {
    const none = empty("No clients yet", "Connect any MQTT 3.1.1 or 5 client:", "mosquitto_sub -i demo -t 'demo/#'");
    list.show(await get("/clients", list.query), clientsTable, none);
    /** @type {{ items: Api.Refusal[] }} */
    const { items } = await get("/refusals", { search: list.search, limit: 20 });
    patch(refusals, refusalsTable(items));
  });
  return [
    heading("Clients", "Connected clients and offline sessions. Search by client id, user or address.", banButton()),
    list.element,
    card("Recent refusals", refusals),
  ];
}

/** @param {Api.Client<number>[]} clients */
function clientsTable(clients) {
  return table(clients, (client) => client["client-id"], {
    Client: (client) => link(name(client["client-id"]), "client", { id: client["client-id"] }),
    State: clientState,
    User: (client) => name(client.username ?? NONE),
    Address: address,
    Node: (client) => client.node,
    Subscriptions: (client) => client.subscriptions,
    "In flight": (client) => client["in-flight"],
    Queued: (client) => client.queued,
  });
}

/** @param {Api.Client<unknown>} client */
function address(client) {
  return bridgeOf(client["client-id"]) ? NONE : (client["remote-address"] ?? NONE);
}

/** @param {Api.Client<unknown>} client */
function clientState({ "client-id": id, connected, "rate-limited": limited }) {
  // This end of a bridge is connected also while the remote broker is down.
  const bridge = bridgeOf(id);
  if (bridge) return link("Queue of a bridge", "bridge", { bridge });
  if (connected && limited) return badge("Rate-limited", "warn");
  return connected ? badge("Connected", "good") : badge("Offline");
}

/** @param {Page} page */
export function clientView(page) {
  const { id = "" } = page.params;
  const content = h("div.stack", heading(id, link("All clients", "clients")));
  page.poll(2000, async (get) => {
    /** @type {Api.ClientDetails} */
    const client = await get("/client", { id });

    patch(
      content,
      heading(
        id,
        h(
          "span.tags",
          clientState(client),
          `on node ${client.node}`,
          client.username && h("span", "as ", name(client.username)),
        ),
        linkButton("Explain", "explain", { client: id }),
        linkButton("Trace", "traces", { client: id }),
        !bridgeOf(id) && [client.connected && disconnectButton(id), banButton({ client: banValues(client) })],
        deleteButton(id),
      ),
      subscribeRefused(client),
      diskNotice(client.disk),
      h("div.stats", clientStats(client)),
      limitNote(client.limit),
      client.jobs?.length ? card("Unsettled jobs", jobsTable(client.jobs)) : null,
      card(
        "Subscriptions",
        subscriptionsTable(client.subscriptions.filter(({ filter }) => !isBridgeState(id, filter))),
      ),
      h(
        "div.columns",
        !bridgeOf(id) && card("Connection", h("div.padded", connection(client))),
        card("Drops by reason", dropsTable(client.drops ?? {})),
      ),
      card("Recent refusals", refusalsTable(client.refusals ?? [])),
    );
  });
  return content;
}

/** @param {Api.ClientDetails} client */
function banValues(client) {
  const host = client["remote-address"]?.replace(/:\d+$/, "").replace(/^\[|(%.*)?\]$/g, "");
  return { "client-id": client["client-id"], user: client.username ?? undefined, address: host };
}

/**
 * Explains a client that waits for messages in vain.
 * @param {Api.ClientDetails} client
 */
function subscribeRefused({ refusals = [], subscriptions }) {
  const refusal = refusals.find((each) => each.operation === "subscribe");
  return refusal && !subscriptions.length && notice("warn", `Its SUBSCRIBE was refused: ${refusal.detail}`);
}

/** @param {Api.ClientDetails} client */
function clientStats(client) {
  const { traffic } = client;
  const dropped = sum(Object.values(client.drops ?? {}));
  return [
    stat("Published", traffic?.["messages-received"] ?? null, bytes(traffic?.["bytes-received"] ?? null)),
    stat("Delivered", traffic?.["messages-sent"] ?? null, bytes(traffic?.["bytes-sent"] ?? null)),
    stat("In flight", client["in-flight"], client.connected ? `window of ${number(client.window)}` : "unacknowledged"),
    stat("Queued", client.queued, `${bytes(client["queued-bytes"] ?? null)} in memory`),
    stat("Dropped", dropped, "messages", dropped ? "bad" : "neutral"),
  ];
}

/** @param {Api.ClientDetails} client */
function connection(client) {
  const { login, "session-expiry": expiry, "disconnect-reason": reason } = client;
  return properties([
    ["User", name(client.username ?? NONE)],
    ["Login", login ? [LOGINS[login] ?? login, h("small", client.certificate)] : NONE],
    [
      "Protocol",
      client.protocol ? [`MQTT ${client.protocol}`, client.listener && `, listener ${client.listener}`] : NONE,
    ],
    ["Address", client["remote-address"] ?? NONE],
    ["Connected", dateTime(client["connected-at"])],
    ["Last disconnect", dateTime(client["disconnected-at"])],
    ["Disconnect reason", reason ? [h("code", reason), h("small", client["disconnect-detail"])] : NONE],
    ["Session expiry", expiry >= NEVER_EXPIRES ? "Never" : `${duration(expiry)} after a disconnect`],
  ]);
}

/** @param {Api.ClientJob[]} jobs */
function jobsTable(jobs) {
  return table(jobs, (job) => `${job.group}:${job.partition}:${job.offset}:${job.attempt}`, {
    Group: (job) => filterLink(job.group),
    Topic: (job) => name(job.topic),
    "Running for": (job) => h("span.tags", duration(job["running-seconds"]), job.overdue && badge("Overdue", "bad")),
    Message: (job) => `partition ${job.partition}, offset ${job.offset}`,
    Attempt: (job) => job.attempt,
  });
}

/** @param {Api.Subscription[]} subscriptions */
export function subscriptionsTable(subscriptions) {
  if (!subscriptions.length) return empty("No subscriptions", "This client receives nothing until it subscribes.");
  return table(subscriptions, (each) => each.filter, {
    Filter: filterWithOptions,
    QoS: (each) => String(each.qos),
    Identifier: (each) => String(each.identifier ?? NONE),
  });
}

/** @param {Api.Subscription} subscription */
export function filterWithOptions(subscription) {
  return h(
    "span.tags",
    filterLink(subscription.filter),
    subscription["no-local"] && badge("No Local"),
    subscription["retain-as-published"] && badge("Retain As Published"),
  );
}

/** @param {string} filter */
function filterLink(filter) {
  const group = parseGroup(filter);
  return group ? link(name(filter), "group", group) : name(filter);
}

/** @param {string} id */
function disconnectButton(id) {
  return actionButton({
    label: "Disconnect",
    destructive: true,
    question: () => [
      "Close the connection of ",
      name(id),
      "? A persistent session is kept, and the client may reconnect.",
    ],
    async run() {
      await change("POST", "/client/disconnect", { query: { id } });
      navigate("clients");
      return "Client disconnected.";
    },
  });
}

/** @param {string} id */
function deleteButton(id) {
  return actionButton({
    label: "Delete session",
    destructive: true,
    question: () => [
      "Delete the session of ",
      name(id),
      " with its subscriptions and queued messages? This cannot be undone.",
    ],
    count: () => forecast("DELETE", "/client", { query: { id } }),
    async run(_values, _outcome, discard) {
      await change("DELETE", "/client", { query: { id, discard } });
      navigate("clients");
      return "Session deleted.";
    },
  });
}
