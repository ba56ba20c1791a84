/** @import { Child } from "../lib/dom.js" */
/** @import { Get } from "../lib/page.js" */
import { h } from "../lib/dom.js";
import { dateTime, plural } from "../lib/format.js";
import { bridgeRows } from "./bridge-state.js";
import { dismissButton, lossRow } from "./losses.js";
import { groupLink, groupProblems, growthProblem, problemBadge, problemLink, urgency } from "./problems.js";
import { table } from "./table.js";
import { badge, breakable, card, link, name, notice, withCode } from "./widgets.js";

const MAX_GROUPS = 8;

/** @typedef {{ key: string, badge: Child, where: Child, text: string, fix?: string, link?: Child }} Row */

/**
 * Loads and draws everything that needs an operator, the most urgent first.
 * @param {Get} get
 * @param {Api.GroupSummary[]} largest the groups with the largest backlogs, which may be slowing or dropping
 * @param {Api.Overview} overview
 * @param {() => void} refresh
 */
export async function attention(get, largest, overview, refresh) {
  /** @type {[Api.Cluster, Api.GroupList, { items: Api.GrowingGroup[] }, { items: Api.Bridge[] }, Api.Refusals]} */
  const [cluster, troubled, growing, bridges, refusals] = await Promise.all([
    get("/cluster"),
    get("/groups", { problems: "true", sort: "backlog", limit: MAX_GROUPS }),
    get("/history/growing"),
    get("/bridges"),
    get("/refusals", { limit: 1 }),
  ]);
  const problems = [
    ...[...troubled.items, ...largest].flatMap((group) => groupProblems(group).map((problem) => ({ group, problem }))),
    ...growing.items.slice(0, MAX_GROUPS).map((group) => ({ group, problem: growthProblem(group) })),
    ...(troubled.problems ?? []).map((problem) => ({ group: null, problem })),
  ].sort((a, b) => urgency(a.problem) - urgency(b.problem));
  /** @type {Row[]} */
  const groupRows = problems.map(({ group, problem }) => ({
    ...problem,
    key: group ? `${problem.kind} ${group.share}/${group.filter}` : problem.text,
    badge: problemBadge(problem),
    where: group ? groupLink(group) : link("Settings", "settings"),
    link: group && problemLink(problem, group),
  }));
  /** @type {Row[]} */
  const all = [
    ...clusterRows(cluster),
    ...overview.losses.map(lossRow),
    ...bridges.items.flatMap(bridgeRows),
    ...groupRows,
    ...refusals.problems.map(refusalRow),
  ];
  const rows = [...new Map(all.map((row) => [row.key, row])).values()];
  if (!rows.length) return notice("good", "Nothing needs attention.");
  return card(
    "Needs attention",
    table(rows, (row) => row.key, {
      Problem: (row) => row.badge,
      Where: (row) => row.where,
      Details: (row) => [breakable(row.text), h("small", withCode(row.fix ?? ""), " ", row.link)],
    }),
    overview.losses.length > 0 && h("div.pager", dismissButton(overview, refresh)),
    troubled.total > MAX_GROUPS &&
      h("div.pager", link(`All ${plural(troubled.total, "group")} with problems`, "groups", { problems: "true" })),
  );
}

/** @param {Api.Refusals["problems"][number]} problem @returns {Row} */
function refusalRow({ "client-id": id, text, fix }) {
  return {
    key: text,
    badge: badge("Client refused", "warn"),
    where: link(name(id), "clients", { search: id }),
    text,
    fix,
  };
}

/**
 * The nodes that are down, and those that are up but did not reply.
 * @param {Api.Cluster} cluster
 */
export function absentNodes({ nodes, down, unreachable }) {
  const names = new Set([...down.map(({ node }) => node), ...unreachable]);
  for (const { node } of nodes) names.delete(node);
  return [...names].map((node) => {
    const known = down.find((each) => each.node === node);
    if (!known) return { node, state: "no reply", detail: "" };
    return { node, state: "down", detail: `since ${known.since ? dateTime(known.since) : "before this node started"}` };
  });
}

/** @param {Api.Cluster} cluster @returns {Row[]} */
function clusterRows(cluster) {
  const { nodes, replication } = cluster;
  /** @param {string} label @param {"warn" | "bad"} tone @param {string} text */
  const row = (label, tone, text) => ({
    key: text,
    badge: badge(label, tone),
    where: link("Cluster", "cluster"),
    text,
  });
  const { leaderless = 0, "under-replicated": under = 0 } = replication ?? {};
  return [
    ...absentNodes(cluster).map(({ node, detail }) =>
      detail
        ? row("Node down", "bad", `Node ${node} is down ${detail}`)
        : row("No reply", "bad", `Node ${node} does not reply`),
    ),
    ...(leaderless ? [row("No leader", "bad", `${plural(leaderless, "Raft group")} without a leader`)] : []),
    ...(under ? [row("Under-replicated", "warn", `${plural(under, "Raft group")} with too few replicas in sync`)] : []),
    ...nodes
      .filter((node) => node.health !== "ready")
      .map((node) =>
        row("Node health", node.drain?.restart?.obstacles.length ? "bad" : "warn", `Node ${node.node}: ${node.health}`),
      ),
    ...(cluster["file-problems"] ?? []).map(({ node, kind, text, fix }) => ({
      ...row(kind === "differs" ? "File differs" : "File not in force", "warn", `Node ${node}: ${text}`),
      fix,
    })),
    ...nodes.flatMap(({ node, certificates }) =>
      (certificates ?? []).flatMap(({ problem }) =>
        problem ? { ...row("Certificate", "warn", `Node ${node}: ${problem.text}`), fix: problem.fix } : [],
      ),
    ),
    ...nodes.flatMap(({ node, retained }) =>
      retained?.problem
        ? {
            ...row("Retained messages", "warn", `Node ${node}: ${retained.problem.text}`),
            key: `retained ${node}`,
            fix: retained.problem.fix,
          }
        : [],
    ),
    ...nodes.flatMap(({ node, admission }) =>
      (admission ?? []).flatMap(({ stage, problem }) =>
        problem
          ? {
              ...row("Clients waiting", "warn", `Node ${node}: ${problem.text}`),
              key: `admission ${stage} ${node}`,
              fix: problem.fix,
            }
          : [],
      ),
    ),
  ];
}
