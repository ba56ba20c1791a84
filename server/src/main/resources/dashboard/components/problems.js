// What is wrong with a group, as the broker reports it.
/** @import { Tone } from "./widgets.js" */
import { h } from "../lib/dom.js";
import { number } from "../lib/format.js";
import { badge, breakable, link, name, notice, withCode } from "./widgets.js";

/**
 * Most urgent first.
 * @type {Record<string, [string, Tone]>}
 */
const KINDS = {
  partitions_unavailable: ["Unavailable", "bad"],
  moving_backlog: ["Moving", "warn"],
  changing: ["Changing", "warn"],
  refusing: ["Refusing", "bad"],
  no_workers: ["No workers", "bad"],
  workers_paused: ["Workers paused", "bad"],
  failing_jobs: ["Failing jobs", "bad"],
  stuck_job: ["Stuck job", "bad"],
  stream_limit: ["Refusing publishes", "bad"],
  keys_stopped: ["Keys stopped", "bad"],
  keys_unmatched: ["Keys without a worker", "bad"],
  dead_letters_full: ["Dead-letter store filling", "bad"],
  dead_letters_expiring: ["Dead letters expiring", "bad"],
  key_missing: ["Key not found", "warn"],
  key_constant: ["Only one key", "warn"],
  disk_quota: ["Disk quota", "warn"],
  growing: ["Growing backlog", "warn"],
  lagging: ["Falling behind", "warn"],
  leader_busy: ["Busy leader", "warn"],
  paused: ["Paused", "warn"],
  backpressure: ["Backpressure", "warn"],
  dead_letters: ["Dead letters", "warn"],
  dead_letters_unreachable: ["Dead letters not kept", "warn"],
  rejections_discarded: ["Rejections discarded", "warn"],
  messages_rejected: ["Messages rejected", "warn"],
  ids_missing: ["No ids", "warn"],
  unmatched_rule: ["Unused sharing rule", "warn"],
  stream_unread: ["Unread stream", "warn"],
  same_name: ["Same name", "warn"],
};

/**
 * Replace the broker's advice where that names a command.
 * @type {Record<string, string>}
 */
const FIXES = {
  stuck_job: "If it hangs, disconnect it on its page. With an acknowledgement timeout, such jobs return by themselves.",
  failing_jobs: "They go on by themselves once the cause is gone. You can also retry or skip them.",
  keys_stopped: "Skip their gaps on the stream's page.",
  key_missing: "Compare the key with the messages on the stream's page. Upper and lower case differ.",
  ids_missing: "Send an id, or correct the source in the stream's options.",
  paused: "Resume it on the group's page.",
  dead_letters: "Redrive or discard them.",
  dead_letters_full: "Redrive or discard the oldest.",
  dead_letters_expiring: "Redrive or discard them, or raise the limit on the stream's page.",
};

/**
 * The tab of the group's page on which a problem is dealt with.
 * @type {Record<string, { label: string, tab: string, state?: string }>}
 */
const TABS = {
  failing_jobs: { label: "Show the failing jobs", tab: "jobs", state: "failing" },
  dead_letters: { label: "Show the dead letters", tab: "dead-letters" },
  dead_letters_full: { label: "Show the dead letters", tab: "dead-letters" },
  dead_letters_expiring: { label: "Show the dead letters", tab: "dead-letters" },
};

/** @param {Api.Problem} problem @param {Api.GroupId} group */
export function problemLink({ kind }, { share, filter }) {
  if (!TABS[kind]) return null;
  const { label, ...place } = TABS[kind];
  return link(label, "group", { share, filter, ...place });
}

/** @param {Api.Problem} problem */
export function urgency({ kind }) {
  const index = Object.keys(KINDS).indexOf(kind);
  return index < 0 ? Infinity : index;
}

/** @param {Api.Problem} problem */
export function problemBadge({ kind }) {
  return badge(...(KINDS[kind] ?? [kind.replaceAll("_", " "), "warn"]));
}

/** @param {Api.Problem} problem @param {Api.GroupId} [group] */
export function problemNotice(problem, group) {
  const { kind, text, fix } = problem;
  return notice(
    KINDS[kind]?.[1] ?? "warn",
    breakable(text),
    h("small", withCode(fix), " ", group && problemLink(problem, group)),
  );
}

/** @param {Api.Problem} problem @returns {Api.Problem} */
export function withDashboardFix(problem) {
  return { ...problem, fix: FIXES[problem.kind] ?? problem.fix };
}

/** @param {Api.GroupBase} group */
export function groupProblems({ problems, waiting }) {
  const all = problems.map(withDashboardFix);
  if (waiting["slow-limit-reached"])
    all.push({
      kind: "refusing",
      text: "Slowing the publishers has not helped, so they are refused while the backlog is full",
      fix: "Start workers, or look for a stuck one. If the group is abandoned, delete it.",
    });
  else if (waiting["publishers-slowed"])
    all.push({
      kind: "backpressure",
      text: "Publishers are being slowed",
      fix: "Add workers, or look for a stuck one.",
    });
  return all.sort((a, b) => urgency(a) - urgency(b));
}

/** @param {Api.GrowingGroup} group @returns {Api.Problem} */
export function growthProblem({ from, to }) {
  return {
    kind: "growing",
    text: `The backlog grew from ${number(from)} to ${number(to)} in the last minute`,
    fix: "Add workers, up to the number that the group's page says could be busy.",
  };
}

/** @param {Api.GroupBase} group */
export function groupState(group) {
  const [worst] = groupProblems(group);
  if (worst) return problemBadge(worst);
  if (!group.connected) return badge("No workers");
  return group.waiting.messages ? badge("Working", "info") : badge("Keeping up", "good");
}

/** @param {Api.GroupId} group */
export function groupLink({ share, filter }) {
  return [link(name(share), "group", { share, filter }), h("small", name(filter))];
}
