/** @import { Page } from "../lib/page.js" */
import { bridgeBadge, bridgeLink } from "../components/bridge-state.js";
import { DeadLetters } from "../components/dead-letters.js";
import { actionButton, change } from "../components/dialogs.js";
import { table } from "../components/table.js";
import { breakable, card, empty, heading, link, name, notice, properties, stat } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE, bytes, dateTime, duration, number } from "../lib/format.js";
import { Rates } from "../lib/rates.js";

const EXAMPLE = `bridges:
  - name: cloud
    addresses: ["mqtts://broker.example"]
    topics: [{pattern: "sensors/#", direction: out}]`;

/** @param {Page} page */
export function bridgesView(page) {
  const content = h("div.stack");
  page.poll(2000, async (get) => {
    /** @type {{ items: Api.Bridge[] }} */
    const { items } = await get("/bridges");
    const none = empty("No bridges", "Add one to the configuration file, and send the broker SIGHUP.", EXAMPLE);
    patch(content, card("Bridges", items.length ? bridgesTable(items) : none));
  });
  return [heading("Bridges", "Connections to other MQTT brokers, each with a queue on disk."), content];
}

/** @param {Api.Bridge[]} bridges */
function bridgesTable(bridges) {
  return table(bridges, (bridge) => bridge.name, {
    Bridge: bridgeLink,
    State: bridgeBadge,
    "Remote broker": ({ connection, addresses, problem, notices }) => [
      name(connection?.address ?? addresses.join(", ")),
      h("small", problem ?? notices[0]),
    ],
    Queued: (bridge) => bridge.queue.messages,
    Oldest: oldest,
    Sent: (bridge) => bridge.counts.sent,
    Received: (bridge) => bridge.counts.received,
    "Dead letters": (bridge) => bridge["dead-letters"],
  });
}

/** @param {Api.Bridge} bridge */
function oldest({ queue }) {
  return queue.messages ? duration(queue["oldest-seconds"]) : NONE;
}

/** @param {Page} page */
export function bridgeView(page) {
  const { bridge: bridgeName = "" } = page.params;
  const path = `/bridges/${encodeURIComponent(bridgeName)}`;
  const content = h("div.stack", heading(bridgeName, link("All bridges", "bridges")));
  const deadLetters = new DeadLetters(page, {
    failedAt: "Refused by",
    none: "Messages that a side refuses for good, or that the bridge deletes, wait here for a decision.",
  });
  const rates = new Rates();
  page.poll(1000, async (get) => {
    /** @type {Api.Bridge} */
    const bridge = await get(path);
    rates.record([
      [`sent ${bridge.node}`, bridge.counts.sent],
      [`received ${bridge.node}`, bridge.counts.received],
    ]);
    /** @param {string} counter */
    const rate = (counter) => `${number(rates.perSecond(`${counter} ${bridge.node}`))} per second`;
    patch(
      content,
      heading(bridge.name, [link("All bridges", "bridges"), " ", bridgeBadge(bridge)], pauseButton(bridge, path, page)),
      bridge.problem && notice(bridge.connection ? "warn" : "bad", bridge.problem),
      bridge.blocking && blockingNotice(bridge.blocking, path, page),
      ...bridge.notices.map((text) => notice("warn", text)),
      h(
        "div.stats",
        stat("Queued", bridge.queue.messages, bytes(bridge.queue.bytes)),
        stat("Oldest", oldest(bridge), "since it was published"),
        stat("Sent", bridge.counts.sent, rate("sent")),
        stat("Received", bridge.counts.received, rate("received")),
      ),
      card("Connection", h("div.padded", connectionDetails(bridge))),
      bridge.topics.length > 0 && card("Topics", topicsTable(bridge)),
    );
    await deadLetters.update(
      { path: `${path}/dead-letters`, query: {}, waiting: bridge["dead-letters"], kept: true },
      get,
    );
  });
  return [content, deadLetters.element];
}

/** @param {Api.Bridge} bridge */
function connectionDetails({ connection, addresses, node, counts, "last-error": error }) {
  return properties([
    ["Remote broker", name(connection?.address ?? (addresses.join(", ") || NONE))],
    ["Connected", connection ? `since ${dateTime(connection.since)}, with MQTT ${connection.protocol}` : "No"],
    ["Client identifier", name(connection?.["client-id"] ?? NONE)],
    ["Node", node],
    ["Sessions lost", number(counts["sessions-lost"])],
    ["Last error", error ? [breakable(error.text), h("small", dateTime(error.at))] : NONE],
  ]);
}

/** @param {Api.Bridge} bridge */
function topicsTable({ topics }) {
  return table(topics, (topic) => JSON.stringify(topic), {
    Direction: (topic) => topic.direction,
    Here: (topic) => name(topic.local),
    "At the remote broker": (topic) => name(topic.remote),
    QoS: (topic) => topic.qos,
  });
}

/** @param {NonNullable<Api.Bridge["blocking"]>} message @param {string} path @param {Page} page */
function blockingNotice({ direction, topic, attempts }, path, page) {
  const skip = actionButton({
    label: "Skip",
    question: () => "Make this message a dead letter, so that those behind it can cross?",
    async run() {
      await change("POST", `${path}/skip`, { body: { topic } });
      page.refresh();
      return "Message skipped.";
    },
  });
  const failed = ` has failed ${number(attempts)} times, and holds up the others. `;
  return notice("warn", `An ${direction}bound message on `, name(topic), failed, skip);
}

/** @param {Api.Bridge} bridge @param {string} path @param {Page} page */
function pauseButton({ state }, path, page) {
  const paused = state === "paused";
  return actionButton({
    label: paused ? "Resume" : "Pause",
    refusal: ["starting", "standby", "removed"].includes(state) && "The bridge is not running",
    question: () =>
      paused
        ? "Connect again, and send what is queued?"
        : "Disconnect until it is resumed? Both brokers go on queueing.",
    async run() {
      await change("POST", `${path}/${paused ? "resume" : "pause"}`, { body: {} });
      page.refresh();
      return paused ? "Bridge resumed." : "Bridge paused.";
    },
  });
}
