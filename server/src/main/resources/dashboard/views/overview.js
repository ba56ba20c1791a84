/** @import { Page } from "../lib/page.js" */
import { attention } from "../components/attention.js";
import { Charts } from "../components/charts.js";
import { dropsTable } from "../components/drops.js";
import { groupLink, groupState } from "../components/problems.js";
import { table } from "../components/table.js";
import { card, heading, stat } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { bytes, number, plural } from "../lib/format.js";
import { Rates, sum } from "../lib/rates.js";
import { groupName } from "../lib/topics.js";
import { noGroups } from "./groups.js";

/** Ranking visits every group, so it is repeated less often than the counters. */
const RANKING_MILLIS = 5000;

/** @param {Page} page */
export function overviewView(page) {
  const rates = new Rates();
  const charts = new Charts(page);
  const messages = charts.chart("Messages per second", messageRates);
  const backlog = charts.chart("Backlog of all groups", (sample) => [["Jobs", sample.backlog]]);
  charts.chart("Failed attempts per second", (sample) => [["Rejected or timed out", sample.failed ?? null]]);
  const [problems, stats, drops, groups] = [h("div.stack"), h("div.stats"), h("div"), h("div")];
  let rankedAt = -Infinity;
  const refresh = () => {
    rankedAt = -Infinity;
    page.refresh();
  };

  page.poll(1000, async (get) => {
    /** @type {Api.Overview} */
    const overview = await get("/overview");
    const { nodes, dropped } = overview;
    rates.record(nodes.flatMap(counters));
    /** @param {string[]} names */
    const rate = (...names) => rates.perSecond(...nodes.flatMap(({ node }) => names.map((each) => `${each} ${node}`)));
    const incoming = rate("publishes_received", "publishes_submitted");
    const dropRate = rate(...Object.keys(dropped));

    patch(
      stats,
      stat("Received / s", incoming, `${bytes(rate("payload_bytes_received"))} / s`),
      stat("Sent / s", rate("publishes_sent"), `${bytes(rate("payload_bytes_sent"))} / s`),
      stat("Dropped / s", dropRate, `${number(sum(Object.values(dropped)))} since start`, dropRate ? "bad" : "neutral"),
      stat("Backlog", overview.backlog, `in ${plural(overview.groups, "group")}`),
      stat("Connections", overview.connections, plural(overview.sessions, "session")),
      queueMemory(overview),
    );
    const [sent, redispatched] = [rate("publishes_sent"), rate("shared_redispatched")];
    messages.add(messageRates({ received: incoming, sent, redispatched, dropped: dropRate }));
    backlog.add([["Jobs", overview.backlog]]);
    await charts.update(get);
    patch(drops, dropsTable(dropped, rate));
    if (performance.now() - rankedAt > RANKING_MILLIS) {
      /** @type {Api.GroupList} */
      const largest = await get("/groups", { sort: "backlog", limit: 5 });
      patch(groups, largestBacklogs(largest));
      patch(problems, await attention(get, largest.items, overview, refresh));
      rankedAt = performance.now();
    }
  });

  return [
    heading("Overview", "Problems, traffic, backlogs and drops across all nodes."),
    problems,
    stats,
    charts.element,
    h("div.columns", card("Groups by backlog", groups), card("Drops by reason", drops)),
  ];
}

/** @param {Api.Overview} overview */
function queueMemory(overview) {
  // Streams are not counted here, so a plain "0 B on disk" would contradict a durable group's backlog.
  const spilled = overview["disk-bytes"];
  const detail = spilled ? `and ${bytes(spilled)} moved to disk` : "without streams";
  return stat("Queue memory", bytes(overview["memory-bytes"]), detail);
}

/**
 * @param {Record<"received" | "sent" | "redispatched" | "dropped", number | null>} rates
 * @returns {[string, number | null][]}
 */
function messageRates({ received, sent, redispatched, dropped }) {
  return Object.entries({ Received: received, Sent: sent, Redispatched: redispatched, Dropped: dropped });
}

/**
 * Keyed by node, so that a node that restarts or misses a reply causes no spike.
 * @param {Api.Node} node
 * @returns {[string, number][]}
 */
function counters(node) {
  return Object.entries({ ...node.counters, ...node.dropped }).map(([key, value]) => [`${key} ${node.node}`, value]);
}

/** @param {Api.List<Api.GroupSummary>} list */
function largestBacklogs({ items }) {
  if (!items.length) return noGroups();
  return table(items, groupName, { Group: groupLink, State: groupState, Backlog: (group) => group.waiting.messages });
}
