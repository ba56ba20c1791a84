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

/** @type {Options} */
export const STREAM_OPTIONS = {
  topics: { label: "Topics", hint: "One filter per line. Streams must not overlap.", required: true },
  partitions: { label: "Partitions", hint: "Cannot be changed later." },
  key: { label: "Key", hint: "client-id, topic, topic-level:N or user-property:NAME. Cannot be changed later." },
  ...RETENTION_OPTIONS,
  "client-subscriptions": { label: "Clients may create groups", hint: "SUBSCRIBE can declare a durable group." },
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
  const { topics, retention, "client-subscriptions": clients } = stream;
  const before = flatten({ topics, retention, "client-subscriptions": clients });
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
