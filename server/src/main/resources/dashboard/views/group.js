/** @import { Page } from "../lib/page.js" */
import { Chart } from "../components/chart.js";
import { DeadLetters } from "../components/dead-letters.js";
import { dropsTable } from "../components/drops.js";
import { groupActions } from "../components/group-actions.js";
import { blockedKeysCard, cursorsCard, jobsCard, membersTable } from "../components/group-jobs.js";
import { groupOptions } from "../components/group-options.js";
import { flatten, optionList } from "../components/options.js";
import { PagedList } from "../components/paged-list.js";
import { groupProblems, groupState, problemNotice } from "../components/problems.js";
import {
  badge,
  bar,
  card,
  diskNotice,
  empty,
  heading,
  limitNote,
  link,
  linkButton,
  name,
  stat,
} from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE, bytes, duration, number } from "../lib/format.js";
import { Rates, sum } from "../lib/rates.js";
import { groupId, groupName } from "../lib/topics.js";

const TOTAL = "All members";

/**
 * A plain or durable group.
 * @param {Page} page
 */
export function groupView(page) {
  const { share = "", filter } = page.params;
  const [memberRates, groupRates] = [new Rates(), new Rates()];
  const members = new PagedList(page, "Members");
  const deliveries = new Chart("Deliveries per second", page.signal);
  const backlog = new Chart("Backlog", page.signal);
  const deadLetters = new DeadLetters(page, {
    failedAt: "Worker",
    none: "Jobs that run out of attempts wait here for a decision.",
  });
  const [top, bottom] = [h("div.stack", heading(share, link("All groups", "groups"))), h("div.stack")];

  page.poll(1000, async (get) => {
    /** @type {Api.Group} */
    const group = await get("/group", { share, filter, ...members.query });
    if (backlog.needsHistory) {
      /** @type {Api.History} */
      const history = await get("/history", groupId(group));
      deliveries.fill(history, (sample) => [[TOTAL, sample.sent]]);
      backlog.fill(history, (sample) => [["Messages", sample.backlog]]);
    }
    // The counters jump when the set of replying nodes changes, so that set is part of their keys.
    const nodes = group.unreachable.join();
    groupRates.record([[nodes, group.delivered]]);
    memberRates.record(group.members.map((member) => [nodes + member["client-id"], member.delivered]));
    /** @param {Api.Member} member */
    const rate = (member) => memberRates.perSecond(nodes + member["client-id"]);
    const total = groupRates.perSecond(nodes);
    /** @type {[string, number | null][]} */
    const rates = group.members.filter((each) => each.connected).map((each) => [each["client-id"], rate(each)]);
    deliveries.add([[TOTAL, total], ...rates]);
    backlog.add([["Messages", group.waiting.messages]]);
    patch(
      top,
      groupHeading(group, page),
      groupProblems(group).map(problemNotice),
      diskNotice(group.disk),
      groupStats(group, total),
      limitNote(group.limit),
    );
    patch(bottom, details(group));
    /** @param {Api.Member} member */
    const shareBar = (member) => {
      const fraction = Math.min(1, total ? (rate(member) ?? 0) / total : member.delivered / (group.delivered || 1));
      return bar(fraction, 1, `${Math.round(100 * fraction)}%`, deliveries.color(member["client-id"]));
    };
    const none = noMembers(group);
    members.show({ ...group, items: group.members }, (items) => membersTable(items, shareBar, rate), none);
    const { waiting, stream, kept = stream !== null } = group["dead-letters"];
    await deadLetters.update({ path: "/group/dead-letters", query: groupId(group), waiting, kept }, get);
  });

  return [top, members.element, h("div.columns", deliveries.element, backlog.element), deadLetters.element, bottom];
}

/** @param {Api.Group} group */
function noMembers(group) {
  return empty("No members", ["Workers join by subscribing to ", name(groupName(group))], group.command);
}

/** @param {Api.Group} group @param {Page} page */
function groupHeading(group, page) {
  const { stream } = group;
  const summary = h(
    "span.tags",
    name(groupName(group)),
    badge(group.durable ? "durable" : "plain"),
    badge(group.strategy),
    groupState(group),
    stream && link(`Stream ${stream}`, "stream", { stream }),
  );
  const trace = linkButton("Trace", "traces", { group: groupName(group) });
  return heading(group.share, summary, trace, groupActions(group, page));
}

/** @param {Api.Group} group @param {number | null} rate */
function groupStats(group, rate) {
  const { waiting, scale } = group;
  const dropped = sum(Object.values(group.dropped));
  const { kept, stream, waiting: letters } = group["dead-letters"];
  const dead = kept && stream === null ? 0 : letters;
  const [oldest, jobTime] = [scale["oldest-job-seconds"], scale["job-seconds"]];
  const inFlight = `${number(group["in-flight"])} in flight`;
  return h(
    "div.stats",
    stat(
      "Backlog",
      waiting.messages,
      group.durable ? `including ${inFlight}` : `${bytes(waiting.bytes)}, and ${inFlight}`,
    ),
    stat("Oldest job", oldest ? duration(oldest) : NONE, "since it was published"),
    stat("Job time", jobTime === null ? NONE : duration(jobTime), "recent mean"),
    stat("Workers", group.connected, `${number(scale["useful-workers"])} could be busy now`),
    stat("Delivered / s", rate, `${number(group.acknowledged)} acknowledged`),
    stat("Redispatched", group.redispatched, `${number(group.refused)} rejected`),
    stat("Dead letters", dead, dead === null ? "not kept" : "await a decision", dead ? "warn" : "neutral"),
    stat("Dropped", dropped, "messages", dropped ? "bad" : "neutral"),
  );
}

/** @param {Api.Group} group */
function details(group) {
  const values = flatten(group.settings);
  for (const key of group.automatic) values[key] = `auto (${values[key]})`;
  for (const key of group["lifted-limits"]) values[key] = "lifted while on disk";
  for (const key of /** @type {const} */ (["strategy", "key"])) {
    const origin = group[`${key}-origin`];
    if (origin && origin !== "the default") values[key] = `${values[key]} (${origin})`;
  }
  const options = card("Options in force", optionList(groupOptions(group.strategies), values));
  return [
    group.stream && [
      jobsCard(group.jobs, group.stream),
      h("div.columns", cursorsCard(group.cursors), blockedKeysCard(group.cursors)),
    ],
    h("div.columns", options, card("Drops by reason", dropsTable(group.dropped))),
  ];
}
