/** @import { Page } from "../lib/page.js" */
import { Chart } from "../components/chart.js";
import { actionButton, change } from "../components/dialogs.js";
import { field, input } from "../components/forms.js";
import { streamBrowser } from "../components/stream-browser.js";
import { table } from "../components/table.js";
import { badge, card, empty, heading, link, linkButton, name, stat } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { duration, number, plural } from "../lib/format.js";
import { groupName, matches } from "../lib/topics.js";

/** @param {Page} page */
export function subscriptionView(page) {
  const { stream = "", share = "", filter = "" } = page.params;
  const path = `/streams/${encodeURIComponent(stream)}/subscriptions/${encodeURIComponent(share)}`;
  const lag = new Chart("Lag", page.signal);
  const [top, cursors, blocked, deadLetters] = [h("div.stack"), h("div"), h("div"), h("div")];
  /** @type {string | undefined} */
  let shownTopic;

  /** @type {Post} */
  const post = (action, body = {}) =>
    change("POST", `${path}/${action}`, { query: { filter }, body }).finally(page.refresh);

  page.poll(1000, async (get) => {
    /** @type {Api.DurableSubscription} */
    const subscription = await get(path, { filter });
    const topic = subscription["dead-letter-topic"];
    const summary = h(
      "span.tags",
      link(`Stream ${stream}`, "stream", { stream }),
      name(groupName(subscription)),
      badge(subscription.type),
      subscriptionState(subscription),
    );
    patch(
      top,
      heading(
        share,
        summary,
        subscription.consumers.length > 0 && linkButton("Consumers", "group", { share, filter }),
        pauseButton(subscription.paused, post),
        topic && redriveButton(post),
        seekButton(post),
      ),
      subscriptionStats(subscription),
    );
    lag.add([
      ["Unacknowledged", subscription.lag],
      ["In flight", subscription["in-flight"]],
    ]);
    patch(cursors, cursorsTable(subscription.cursors));
    patch(blocked, blockedKeys(subscription.cursors));
    if (topic !== shownTopic) deadLetters.replaceChildren(deadLetterBrowser(topic, await get("/streams")));
    shownTopic = topic;
  });
  return [
    top,
    h("div.columns", lag.element, card("Cursors", cursors)),
    card("Oldest blocked keys", blocked),
    card("Dead letters", deadLetters),
  ];
}

/** @typedef {<T>(action: string, body?: object) => Promise<T>} Post */

/** @param {Api.DurableSubscription} subscription */
export function subscriptionState({ paused, consumers, lag }) {
  if (paused) return badge("Paused", "warn");
  if (!consumers.length) return badge("No consumers", lag ? "warn" : "neutral");
  return lag ? badge("Consuming", "info") : badge("Caught up", "good");
}

/** @param {Api.DurableSubscription} subscription */
function subscriptionStats(subscription) {
  const { acknowledged = 0, redelivered = 0, "dead-lettered": dead = 0 } = subscription.counts;
  return h(
    "div.stats",
    stat("Lag", subscription.lag, `${number(subscription["in-flight"])} in flight`),
    stat("Oldest", duration(subscription["oldest-unacknowledged-seconds"]), "unacknowledged"),
    stat("Consumers", subscription.consumers.length, "connected"),
    stat("Acknowledged", acknowledged, `${number(redelivered)} redelivered`),
    stat("Blocked keys", subscription["blocked-keys"], "in all partitions"),
    stat("Dead letters", dead, "since start", dead ? "warn" : "neutral"),
  );
}

/** @param {Api.Cursor[]} cursors */
function cursorsTable(cursors) {
  return table(cursors, (cursor) => cursor.partition, {
    Partition: ({ partition, "active-consumer": active }) => [partition, active && h("small", name(active))],
    Position: (cursor) => String(cursor.position),
    Lag: (cursor) => cursor.lag,
    "In flight": (cursor) => cursor["in-flight"],
  });
}

/** @param {Api.Cursor[]} cursors */
function blockedKeys(cursors) {
  const rows = cursors.flatMap(({ partition, blocked }) => blocked.map((key) => ({ ...key, partition })));
  if (!rows.length)
    return empty("No blocked keys", "A key is listed while it waits for an acknowledgement, a retry or a consumer.");
  return table(rows, (row) => row.key, {
    Key: (row) => name(row.key),
    Reason: (row) => badge(row.reason.replace("_", " "), "warn"),
    Partition: (row) => String(row.partition),
    Offset: (row) => String(row.offset),
    "Queued behind": (row) => row.queued,
  });
}

/** @param {string} topic @param {{ streams: Api.Stream[] }} list */
function deadLetterBrowser(topic, { streams }) {
  const stream = topic && streams.find(({ topics }) => topics.some((filter) => matches(filter, topic)));
  return stream
    ? streamBrowser(stream)
    : empty(
        "Dead letters are not kept",
        "Set a topic for messages that keep failing:",
        "rotamq streams update-subscription STREAM SHARE --max-attempts 5 --dead-letter-topic TOPIC",
      );
}

/** @param {boolean} paused @param {Post} post */
function pauseButton(paused, post) {
  return actionButton({
    label: paused ? "Resume" : "Pause",
    question: () => (paused ? "Deliver messages again?" : "Stop deliveries? The stream keeps capturing messages."),
    run: () =>
      post(paused ? "resume" : "pause").then(() => (paused ? "Subscription resumed." : "Subscription paused.")),
  });
}

/** @param {Post} post */
function seekButton(post) {
  return actionButton({
    label: "Seek",
    destructive: true,
    question: () => "Seeking back delivers messages again. Seeking forward skips unacknowledged messages.",
    fields: () => [
      field(
        "Position",
        input("to", { required: true }),
        "earliest, latest, an offset, an age such as 1h, or a time such as 2026-01-31 08:00 (UTC)",
      ),
      field("Partition", input("partition", { type: "number", min: 0, placeholder: "All" })),
    ],
    run: ({ to, partition }) =>
      post("seek", { to: to.trim(), partition: partition || undefined }).then(() => "Cursor moved."),
  });
}

/** @param {Post} post */
function redriveButton(post) {
  return actionButton({
    label: "Redrive",
    question: () => "Deliver the dead letters to this subscription again? Those redriven before are skipped.",
    async run() {
      /** @type {{ sent: number, remaining: number }} */
      const { sent, remaining } = await post("redrive");
      return `Redrove ${plural(sent, "message")}; ${number(remaining)} remaining.`;
    },
  });
}
