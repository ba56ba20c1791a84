// The tables of a group's workers and partitions.
/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";
import { NONE, duration } from "../lib/format.js";
import { table } from "./table.js";
import { badge, bar, card, link, name } from "./widgets.js";

/**
 * @param {Api.Member[]} members
 * @param {(member: Api.Member) => Child} share
 * @param {(member: Api.Member) => number | null} rate
 */
export function workersTable(members, share, rate) {
  return table(members, (member) => member["client-id"], {
    Worker: ({ "client-id": id }) => link(name(id), "client", { id }),
    Node: (member) => member.node,
    State: memberState,
    Share: share,
    Window: ({ window: size, "window-used": used = 0 }) =>
      size ? bar(used, size, `${used} / ${size}`, "--muted") : NONE,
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
  if (member["in-flight"]) return badge("Working", "info");
  // Its other subscriptions have taken the window.
  return member["window-used"] === member.window ? badge("Window full", "warn") : badge("Available", "good");
}

/** @param {Api.AwayWorker[]} workers */
export function awayCard(workers) {
  return (
    workers.length > 0 &&
    card(
      "Away workers",
      table(workers, (worker) => worker["client-id"], {
        Worker: (worker) => name(worker["client-id"]),
        // After a restart or an election they are not known.
        Jobs: (worker) => worker.jobs || null,
        "Lease left": (worker) => duration(Math.ceil(worker["lease-left-seconds"])),
      }),
      h("div.pager", h("span.muted", "An away worker keeps its jobs until it is back or its lease ends.")),
    )
  );
}

/** @param {Api.Cursor[]} cursors */
export function partitionsCard(cursors) {
  return card(
    "Partitions",
    table(cursors, (cursor) => cursor.partition, {
      Partition: ({ partition, "active-consumer": active }) => [partition, active && h("small", name(active))],
      Position: (cursor) => String(cursor.position),
      Backlog: (cursor) => cursor.lag,
      Running: (cursor) => cursor["in-flight"],
    }),
  );
}
