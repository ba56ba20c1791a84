// Creating, editing and deleting streams.
/** @import { Page } from "../lib/page.js" */
/** @import { Options } from "./options.js" */
import { plural } from "../lib/format.js";
import { navigate } from "../lib/url.js";
import { actionButton, change } from "./dialogs.js";
import { changedOptions, flatten, optionFields } from "./options.js";
import { name } from "./widgets.js";

/** @type {Options} */
export const RETENTION_OPTIONS = {
  "retention.max-age": { label: "Maximum age", hint: "Such as 7d.", zero: "no limit" },
  "retention.max-bytes": { label: "Maximum size", hint: "Such as 10GiB.", zero: "no limit" },
  "retention.max-messages": { label: "Maximum messages", hint: "In all partitions.", zero: "no limit" },
  "retention.until-acknowledged": { label: "Until acknowledged", hint: "Remove what every group has acknowledged." },
};

const SOURCE = "user-property:NAME, topic-level:N or json:FIELD.";

/** @type {Options} */
const GATE_OPTIONS = {
  "deduplicate.id": { label: "Drop repeats by", hint: `${SOURCE} Empty: off.` },
  "deduplicate.window": { label: "Remember ids for", hint: "Such as 10m." },
  "sequence.number": { label: "Order by number in", hint: `${SOURCE} Empty: off.` },
  "sequence.generation": { label: "Generation in", hint: "Changes when a device restarts its numbers." },
  "sequence.first": { label: "First number", hint: "A number, or any." },
  "sequence.gap-timeout": { label: "Gap timeout", hint: "Such as 30s." },
  "sequence.on-gap": { label: "After that", hint: "Skip the gap, or stop the key.", choices: ["skip", "stop"] },
  "sequence.max-parked": { label: "Maximum parked", hint: "Early messages per key." },
  "sequence.rejected-topic": { label: "Rejected topic", hint: "Gets late, conflicting and unreadable messages." },
};

/** What a form shows of options that are off; the broker has the defaults. */
const GATE_OFF = Object.fromEntries(
  Object.entries(GATE_OPTIONS).map(([key, { choices }]) => [key, choices?.[0] ?? ""]),
);

/** @type {Options} */
export const STREAM_OPTIONS = {
  topics: { label: "Topics", hint: "One filter per line. Streams must not overlap.", required: true },
  partitions: { label: "Partitions", hint: "Cannot be changed later." },
  key: { label: "Key", hint: "client-id, topic, topic-level:N or user-property:NAME. Cannot be changed later." },
  ...RETENTION_OPTIONS,
  "client-subscriptions": { label: "Clients may create groups", hint: "SUBSCRIBE can declare a durable group." },
  ...GATE_OPTIONS,
};

export const DECLARED_IN_FILE = "Declared in the configuration file: change it there";

/** @param {string} stream */
export function streamPath(stream) {
  return `/streams/${encodeURIComponent(stream)}`;
}

export function createStreamButton() {
  const options = {
    name: { label: "Name", hint: "Letters, digits, dots, dashes and underscores.", required: true },
    ...STREAM_OPTIONS,
  };
  const retention = { "max-age": "0s", "max-bytes": "0", "max-messages": 0, "until-acknowledged": false };
  const defaults = flatten({
    name: "",
    topics: [],
    partitions: 1,
    key: "client-id",
    retention,
    "client-subscriptions": false,
    ...GATE_OFF,
  });
  return actionButton({
    label: "Create stream",
    question: () => "A stream stores every message on its topics until its retention removes it.",
    fields: () => optionFields(options, defaults),
    async run(values) {
      /** @type {Api.Stream} */
      const stream = await change("POST", "/streams", { body: changedOptions(options, defaults, values) });
      navigate("stream", { stream: stream.name });
      return "Stream created.";
    },
  });
}

/** @param {Api.Stream} stream @param {Page} page */
export function editStreamButton(stream, page) {
  const { topics, retention, "client-subscriptions": clients, deduplicate = {}, sequence = {} } = stream;
  const before = flatten({ topics, retention, "client-subscriptions": clients, ...GATE_OFF, deduplicate, sequence });
  return actionButton({
    label: "Edit options",
    confirm: "Save",
    refusal: stream["declared-in-file"] && DECLARED_IN_FILE,
    question: () => "A shorter retention removes stored messages, also unacknowledged ones.",
    fields: () => optionFields(STREAM_OPTIONS, before),
    async run(values) {
      const body = changedOptions(STREAM_OPTIONS, before, values);
      if (!Object.keys(body).length) return "Nothing has changed.";
      await change("PATCH", streamPath(stream.name), { body });
      page.refresh();
      return "Saved and in force.";
    },
  });
}

/**
 * Nothing on a standalone broker, which has no slots.
 * @param {Api.Stream} stream
 * @param {Page} page
 */
export function spreadStreamButton(stream, page) {
  const options = {
    slots: { label: "Slots", hint: "At most one per partition; more than one per node gains nothing." },
  };
  return (
    stream.moves &&
    actionButton({
      label: "Change slots",
      confirm: "Move",
      question: () => "Each slot has its own leader. Partitions move while traffic flows.",
      fields: () => optionFields(options, { slots: stream.slots ?? 1 }),
      async run({ slots }) {
        await change("PATCH", streamPath(stream.name), { body: { slots } });
        page.refresh();
        return "Saved. The partitions move in the background.";
      },
    })
  );
}

/** @param {Api.Stream} stream */
export function deleteStreamButton(stream) {
  const contents = `${plural(stream.messages, "message")} and ${plural(stream.subscriptions.length, "durable group")}`;
  return actionButton({
    label: "Delete stream",
    destructive: true,
    refusal: stream["declared-in-file"] && DECLARED_IN_FILE,
    question: () => ["Delete ", name(stream.name), ` with its ${contents}? This cannot be undone.`],
    async run() {
      await change("DELETE", streamPath(stream.name));
      navigate("streams");
      return "Stream deleted.";
    },
  });
}
