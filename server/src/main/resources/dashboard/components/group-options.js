/** @import { Options } from "./options.js" */

export const DURABLE_TYPES = ["shared", "key_shared", "failover", "exclusive"];

/**
 * The options of both kinds of group. A group shows those that the broker reports for it.
 * @type {Options}
 */
export const GROUP_OPTIONS = {
  strategy: { label: "Type", hint: "How jobs are divided among members.", choices: DURABLE_TYPES },
  key: { label: "Routing key", hint: "client-id, topic, topic-level:N or user-property:NAME." },
  "max-inflight": { label: "Jobs per member", hint: "In flight at once.", zero: "the session's window" },
  "ack-timeout": { label: "Acknowledgement timeout", hint: "How long a job may take.", zero: "no limit" },
  "max-attempts": { label: "Attempts", hint: "Failures before a job is a dead letter.", zero: "no limit" },
  "on-reject": {
    label: "On rejection",
    hint: "What a negative PUBACK does.",
    choices: ["discard", "redeliver", "dead_letter"],
  },
  "retry-delay": { label: "Retry delay", hint: "Doubles with each failure." },
  "max-retry-delay": { label: "Maximum retry delay" },
  "dead-letter-topic": { label: "Dead-letter topic" },
  settle: { label: "Settlement", hint: "explicit: workers publish each outcome.", choices: ["puback", "explicit"] },
  "unmatched-keys": {
    label: "Unmatched keys",
    hint: "Keys outside all members' key filters.",
    choices: ["skip", "hold"],
  },
  "initial-pick": { label: "Initial sticky pick", choices: ["random", "local", "hash_clientid", "hash_topic"] },
  "offline-members": {
    label: "Offline members",
    hint: "keep: their share is queued for them.",
    choices: ["skip", "keep"],
  },
  "max-members": { label: "Maximum members" },
  "backlog.max-messages": { label: "Backlog messages", hint: "At most. A backlog on disk can exceed the default." },
  "backlog.max-bytes": { label: "Backlog size", hint: "At most. A backlog on disk can exceed the default." },
  "backlog.max-lane-messages": { label: "Backlog per key", hint: "At most, for key_shared." },
  "backlog.overflow": { label: "Full backlog", choices: ["slow", "drop_oldest", "reject_new"] },
  "backlog.high-water": { label: "High-water mark", hint: "Publishers are slowed above it." },
  "backlog.slow-limit": { label: "Slow limit", hint: "How long, before the oldest are dropped." },
};
