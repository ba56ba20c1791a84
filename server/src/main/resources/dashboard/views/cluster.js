/** @import { Page } from "../lib/page.js" */
import { absentNodes } from "../components/attention.js";
import { actionButton, change } from "../components/dialogs.js";
import { doctorCard } from "../components/doctor.js";
import { field, input } from "../components/forms.js";
import { table } from "../components/table.js";
import { badge, bar, card, empty, heading, name, notice, stat } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE, bytes, duration, number, plural } from "../lib/format.js";
import { sum } from "../lib/rates.js";

/** @type {Record<string, import("../components/widgets.js").Tone>} */
const TONES = { up: "good", "in-sync": "good", lagging: "warn", rebuilding: "warn", draining: "warn", down: "bad" };

/** @param {Page} page */
export function clusterView(page) {
  const content = h("div.stack");
  page.poll(2000, async (get) => {
    /** @type {Api.Cluster} */
    const cluster = await get("/cluster");
    const { enabled, peers = [], replication } = cluster;
    patch(
      content,
      cluster.nodes.map(restartWarning),
      enabled && clusterStats(cluster),
      card("Nodes", nodesTable(cluster, page), enabled && rebalancing(cluster.nodes, page)),
      card("Resources", resourcesTable(cluster.nodes)),
      replication && [
        card("Raft groups", raftGroups(replication.groups)),
        card("Replica placement", placement(replication, cluster)),
      ],
      peers.length > 0 && card(`Links from ${cluster.node}`, peersTable(peers)),
      !enabled &&
        h(
          "section.card",
          empty(
            "This broker is standalone",
            "To spread groups and sessions over several nodes, enable the cluster settings on each; see docs/operations/cluster.md.",
          ),
        ),
    );
  });
  return [heading("Cluster", "Nodes, their resources, links and replication."), content, doctorCard()];
}

/** @param {Api.Node} node */
function restartWarning({ node, drain }) {
  const obstacles = drain?.restart?.obstacles ?? [];
  return obstacles.length > 0 && notice("bad", h("strong", `Do not restart ${node} now`), `: ${obstacles.join("; ")}.`);
}

/**
 * What else is missing from the cluster, which an operator should know before a drain.
 * @param {string} node @param {Api.Cluster} cluster
 */
function drainWarning(node, cluster) {
  const missing = [
    ...absentNodes(cluster).map((each) => `${each.node} ${each.detail ? "is down" : "does not reply"}`),
    ...cluster.nodes.filter((each) => each.drain?.draining).map((each) => `${each.node} is draining`),
  ];
  if (!missing.length && cluster.replication?.["under-replicated"]) missing.push("Some replicas are not in sync");
  const risk = `Without ${node} too, the cluster may lose its majority and stop. Do not restart it until its health says that you can.`;
  return missing.length > 0 && notice("bad", h("strong", `${missing.join(", and ")}. `), risk);
}

/** @param {{ node: string, state: string }[]} members of the etcd that the peers run */
function memberStat(members) {
  const voters = members.filter(({ state }) => state !== "absent");
  const failing = voters.filter(({ state }) => state !== "serving").map(({ node }) => node);
  return stat(
    "etcd members",
    `${voters.length - failing.length} of ${voters.length}`,
    failing.length ? `without ${failing.join(", ")}` : "serving",
    failing.length ? "bad" : "neutral",
  );
}

/** @param {Api.Cluster} cluster */
function clusterStats(cluster) {
  const { nodes, etcd, replication } = cluster;
  const absent = absentNodes(cluster).map(({ node }) => node);
  return h(
    "div.stats",
    stat(
      "Nodes",
      `${nodes.length} of ${nodes.length + absent.length}`,
      absent.length ? `without ${absent.join(", ")}` : "replied",
      absent.length ? "bad" : "neutral",
    ),
    etcd &&
      stat("etcd", etcd.serving ? "Serving" : "Down", `revision ${etcd.revision}`, etcd.serving ? "neutral" : "bad"),
    etcd?.members && memberStat(etcd.members),
    replication
      ? [
          stat("Replicas", replication.replicas, replication.settled ? "settled" : "not settled"),
          stat(
            "Under-replicated",
            replication["under-replicated"],
            "Raft groups",
            replication["under-replicated"] ? "warn" : "neutral",
          ),
          stat("Leaderless", replication.leaderless, "Raft groups", replication.leaderless ? "bad" : "neutral"),
        ]
      : stat("Replication", "Off", "see cluster.replicas"),
  );
}

/** @param {Api.Cluster} cluster @param {Page} page */
function nodesTable(cluster, page) {
  /** @type {(Partial<Api.Node> & { node: string, state?: string, detail?: string })[]} */
  const rows = [...cluster.nodes, ...absentNodes(cluster)].sort((a, b) => a.node.localeCompare(b.node));
  return table(rows, (row) => row.node, {
    Node: (row) => name(row.node),
    Health: ({ health = "", state, detail }) =>
      state ? [badge(state, "bad"), h("small", detail)] : nodeHealth(health),
    Version: (row) => row.version ?? NONE,
    Uptime: ({ "uptime-seconds": seconds }) => (seconds === undefined ? NONE : duration(seconds)),
    "Queue memory": (row) => bytes(row["memory-bytes"] ?? null),
    "Queues moved to disk": ({ "disk-bytes": used = null, "disk-limit": limit }) =>
      limit ? `${bytes(used)} of ${bytes(limit)}` : NONE,
    Connections: (row) => row.connections ?? null,
    Sessions: (row) => row.sessions ?? null,
    Backlog: (row) => row.backlog ?? null,
    ...(cluster.enabled && { "": ({ node, drain }) => drain && drainButton(node, drain.draining, cluster, page) }),
  });
}

/** @param {string} node @param {boolean} draining @param {Api.Cluster} cluster @param {Page} page */
function drainButton(node, draining, cluster, page) {
  const path = `/cluster/nodes/${encodeURIComponent(node)}/drain`;
  if (draining) {
    return actionButton({
      label: "End drain",
      question: () => [name(node), " accepts clients again. Those that have moved stay where they are."],
      async run() {
        await change("DELETE", path);
        page.refresh();
        return `${node} accepts clients again.`;
      },
    });
  }
  return actionButton({
    label: "Drain",
    destructive: true,
    question: () => [
      name(node),
      " hands over its leadership and its clients to the other nodes. Its health then says whether it can be restarted.",
    ],
    fields: () => [
      drainWarning(node, cluster),
      field("Rate", input("rate", { value: "100/s" }), "How fast it disconnects its clients."),
      field("Delay", input("delay", { value: "10s" }), "It accepts clients until load balancers have noticed."),
      field("Job timeout", input("job-timeout", { placeholder: "20s" }), "Workers go last, and may finish their jobs."),
    ],
    async run({ rate, delay, "job-timeout": jobTimeout }) {
      await change("POST", path, { body: { rate, delay, "job-timeout": jobTimeout } });
      page.refresh();
      return `${node} is draining.`;
    },
  });
}

/** @param {Api.Node[]} nodes @param {Page} page */
function rebalancing(nodes, page) {
  const left = sum(nodes.map(({ rebalance }) => rebalance?.left ?? 0));
  return left
    ? h("div.pager", h("span", `Rebalancing: ${plural(left, "client")} left to disconnect`), endRebalanceButton(page))
    : h("div.pager", lastRebalance(nodes), rebalanceButton(page));
}

/** @param {Api.Node[]} nodes */
function lastRebalance(nodes) {
  const all = nodes.flatMap(({ rebalance }) => rebalance ?? []);
  const latest = Math.max(0, ...all.map(({ pass }) => pass));
  const parts = all.filter(({ pass }) => pass === latest);
  const spared = sum(parts.map((part) => part.spared));
  return (
    latest > 0 &&
    h(
      "span",
      `The last rebalance disconnected ${plural(sum(parts.map((part) => part.disconnected)), "client")}`,
      parts.some((part) => part.cancelled) && " before it was ended",
      spared ? `, and spared ${plural(spared, "worker")}.` : ".",
    )
  );
}

/** @param {Page} page */
function rebalanceButton(page) {
  return actionButton({
    label: "Rebalance",
    destructive: true,
    question: () => "The fullest nodes disconnect their surplus clients, so that those spread over all nodes.",
    fields: () => field("Rate", input("rate", { value: "100/s" }), "The newest connections go first. Workers stay."),
    async run({ rate }) {
      /** @type {Api.Rebalance} */
      const { outcome, disconnected, left } = await change("POST", "/cluster/rebalance", { body: { rate } });
      page.refresh();
      if (outcome === "even") return "The clients are spread evenly, so none is disconnected.";
      if (outcome === "running") return "A rebalance is running already.";
      if (disconnected + left === 0) return "The fullest nodes have only workers, which stay.";
      return `Disconnecting ${plural(disconnected + left, "client")}.`;
    },
  });
}

/** @param {Page} page */
function endRebalanceButton(page) {
  return actionButton({
    label: "End rebalance",
    question: () => "No further clients are disconnected. Those that have moved stay where they are.",
    async run() {
      await change("DELETE", "/cluster/rebalance");
      page.refresh();
      return "The rebalance has ended.";
    },
  });
}

/** @param {Api.Node[]} nodes */
function resourcesTable(nodes) {
  return table(nodes, (row) => row.node, {
    Node: (row) => name(row.node),
    CPU: (row) => usage(row.resources, "cpu", (used, total) => `${used.toFixed(2)} of ${plural(total, "core")}`),
    Memory: (row) => usage(row.resources, "memory", ofBytes),
    Disk: (row) => usage(row.resources, "disk", ofBytes),
  });
}

/** @param {number} used @param {number} total */
function ofBytes(used, total) {
  return `${bytes(used)} of ${bytes(total)}`;
}

/**
 * @param {Api.Node["resources"]} resources
 * @param {"cpu" | "memory" | "disk"} kind
 * @param {(used: number, total: number) => string} describe
 */
function usage(resources, kind, describe) {
  const [used, total] = [resources?.[`${kind}-used`], resources?.[`${kind}-total`]];
  if (typeof used !== "number" || !total) return NONE;
  const percent = Math.round((100 * used) / total);
  return [bar(used, total, `${percent}%`, percent >= 90 ? "--bad" : undefined), h("small", describe(used, total))];
}

/** @param {string} health */
function nodeHealth(health) {
  const [state, ...detail] = health.split(": ");
  return [badge(state, state === "ready" ? "good" : "warn"), h("small", detail.join(": "))];
}

/** @param {Api.RaftGroup[]} groups */
function raftGroups(groups) {
  return table(groups, (group) => group.name, {
    Group: (group) => name(group.name),
    State: (group) => (group["under-replicated"] ? badge("under-replicated", "warn") : badge("replicated", "good")),
    Leader: (group) => (group.leader ? name(group.leader) : badge("none", "bad")),
    Replicas: ({ replicas }) =>
      h(
        "span.tags",
        replicas.map(({ node, state, lag }) =>
          badge(`${node}: ${state}${lag > 0 ? `, ${number(lag)} behind` : ""}`, TONES[state]),
        ),
      ),
    "Lag (entries)": ({ replicas }) =>
      replicas.some(({ lag }) => lag >= 0) ? Math.max(...replicas.map(({ lag }) => lag)) : null,
    Term: (group) => group.term,
  });
}

/** @param {Api.Replication} replication @param {Api.Cluster} cluster */
function placement({ nodes }, cluster) {
  // The placement has a node as up until its lease has ended.
  const absent = new Map(absentNodes(cluster).map(({ node, state }) => [node, badge(state, "bad")]));
  return table(nodes, (row) => row.node, {
    Node: (row) => name(row.node),
    State: (row) => (row.state === "up" && absent.get(row.node)) || badge(row.state, TONES[row.state]),
    Address: (row) => row.address,
    Replicas: (row) => row.replicas,
    Leaders: (row) => row.leaders,
  });
}

/** @param {Api.Peer[]} peers */
function peersTable(peers) {
  return table(peers, (peer) => peer.node, {
    Peer: (peer) => name(peer.node),
    Link: (peer) => (peer.reachable ? badge("up", "good") : [badge("down", "bad"), h("small", peer["last-failure"])]),
    Address: (peer) => peer.address,
    Queued: (peer) => bytes(peer["queued-bytes"]),
    "Round trip (ms)": (peer) => (peer.reachable && peer["round-trip-ms"] >= 0 ? peer["round-trip-ms"] : null),
  });
}
