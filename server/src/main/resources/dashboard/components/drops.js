import { h } from "../lib/dom.js";
import { table } from "./table.js";
import { empty } from "./widgets.js";

/** @type {Record<string, string>} */
const CAUSES = {
  offline: "QoS 0 for an offline subscriber",
  slow_reader: "QoS 0 for a slow subscriber",
  no_member: "QoS 0 with no available worker",
  queue_full: "The session's queue was full",
  queued_too_long: "Queued for longer than session.max-queued-age",
  expired: "Expired before delivery",
  too_large: "Above the receiver's Maximum Packet Size",
  backlog_full: "Evicted from a full backlog; add workers",
  backlog_rejected: "Refused by a full backlog; add workers",
  lane_full: "Evicted from a full per-key queue",
  key_filtered: "No worker's key filter matched",
  group_ended: "The group's last session left",
  session_ended: "The subscriber's session ended",
  qos2_session_ended: "The session ended during a QoS 2 delivery",
  negative_ack: "The receiver rejected it",
  not_authorized: "Denied by the access rules",
  control_characters: "Control characters in the topic or properties",
  memory: "limits.memory was reached",
  storage: "The store is nearly full or has failed",
  retained_full: "No room to retain it",
  uncertain: "A lost node may have delivered it",
  peer_lost: "The subscriber's node was lost",
  max_attempts: "Out of attempts, with no dead-letter subscriber",
  retention: "Removed from a stream while unacknowledged",
  purged: "An administrator dropped it by a purge, a seek or a deletion",
  retained_deleted: "An administrator deleted a retained message",
  unreadable: "Its page on disk could not be read",
  not_delayed: "A $delayed publish was malformed, or could not be stored",
  bridge_loop: "It came round to a bridge again, or crossed too many",
  bridge_session_lost: "A remote broker lost a bridge's session; counted once",
  stream_limit: "Refused at a limit of its stream",
  authorization_unavailable: "The authorization service gave no answer",
  connection_closed: "Its rate-limited publisher was disconnected for an error or a revoked login",
};

/** @param {Api.Counts} dropped @param {(reason: string) => number | null} [rate] */
export function dropsTable(dropped, rate) {
  const reasons = Object.keys(dropped)
    .filter((reason) => dropped[reason] > 0)
    .sort((a, b) => dropped[b] - dropped[a]);
  if (!reasons.length) return empty("Nothing dropped", "Every discarded message is counted here with its reason.");
  return table(reasons, String, {
    Reason: (reason) => [h("code", reason), h("small", CAUSES[reason])],
    ...(rate && { "Per second": rate }),
    Total: (reason) => dropped[reason],
  });
}
