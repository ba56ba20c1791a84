// The tables of a group's members and of the work that they do.
/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";
import { NONE, duration } from "../lib/format.js";
import { openRecord } from "./stream-browser.js";
import { table } from "./table.js";
import { badge, bar, card, link, name } from "./widgets.js";

const MAX_JOBS = 10;

/** @param {string} id */
function clientLink(id) {
  return link(name(id), "client", { id });
}

/**
 * @param {Api.Member[]} members
 * @param {(member: Api.Member) => Child} share
 * @param {(member: Api.Member) => number | null} rate
 */
export function membersTable(members, share, rate) {
  return table(members, (member) => member["client-id"], {
    Client: (member) => clientLink(member["client-id"]),
    Node: (member) => member.node,
    State: memberState,
    Share: share,
    Window: ({ window: size, "window-used": used = 0 }) =>
      size ? bar(used, size, `${used} / ${size}`, used >= size ? "--warn" : "--muted") : NONE,
    "Oldest job": (member) => (member["in-flight"] ? duration(member["longest-running-seconds"]) : NONE),
    "Per second": rate,
    Backlog: (member) => member.queued + (member.backlog ?? 0),
    Delivered: (member) => member.delivered,
    Redispatched: (member) => member.redispatched,
  });
}

/** @param {Api.Member} member */
function memberState(member) {
  if (!member.connected) return badge("Offline");
  if (member.stuck) return badge("Stuck", "bad");
  if (member.state === "standby") return badge("Standby");
  if (member["socket-full"]) return badge("Socket full", "warn");
  if (member["window-used"] === member.window) return badge("Window full", "warn");
  return member["in-flight"] ? badge("Working", "info") : badge("Available", "good");
}

/** @param {Api.Job[]} jobs oldest first @param {string} stream */
export function jobsCard(jobs, stream) {
  return card(
    "Longest-running jobs",
    jobs.length
      ? table(jobs.slice(0, MAX_JOBS), (job) => `${job.partition}:${job.offset}`, {
          Worker: (job) => clientLink(job["client-id"]),
          "Running for": (job) => duration(job["running-seconds"]),
          Key: (job) => name(job.key ?? NONE),
          Message: (job) =>
            h(
              "button.link",
              { onclick: () => openRecord(stream, job) },
              `partition ${job.partition}, offset ${job.offset}`,
            ),
          Attempt: (job) => job.attempt,
        })
      : h("p.muted.padded", "No job is running."),
  );
}

/** @param {Api.Cursor[]} cursors */
export function cursorsCard(cursors) {
  return card(
    "Cursors",
    table(cursors, (cursor) => cursor.partition, {
      Partition: ({ partition, "active-consumer": active }) => [partition, active && h("small", name(active))],
      Position: (cursor) => String(cursor.position),
      Lag: (cursor) => cursor.lag,
      "In flight": (cursor) => cursor["in-flight"],
    }),
  );
}

/** @param {Api.Cursor[]} cursors */
export function blockedKeysCard(cursors) {
  const rows = cursors.flatMap(({ partition, blocked }) => blocked.map((key) => ({ ...key, partition })));
  return card(
    "Oldest blocked keys",
    rows.length
      ? table(rows, (row) => row.key, {
          Key: (row) => [name(row.key), h("small", `partition ${row.partition}, offset ${row.offset}`)],
          Reason: (row) => badge(row.reason.replaceAll("_", " "), "warn"),
          "Queued behind": (row) => row.queued,
        })
      : h("p.muted.padded", "No key waits for an acknowledgement, a retry or a worker."),
  );
}
