// Creating, editing and deleting streams.
/** @import { Page } from "../lib/page.js" */
import { plural } from "../lib/format.js";
import { navigate } from "../lib/url.js";
import { actionButton, change } from "./dialogs.js";
import { changedOptions, defaultValues, flatten, optionFields } from "./options.js";
import { streamOptions } from "./stream-options.js";
import { name } from "./widgets.js";

export const DECLARED_IN_FILE = "Declared in the configuration file: change it there";

/** @param {string} stream */
export function streamPath(stream) {
  return `/streams/${encodeURIComponent(stream)}`;
}

export function createStreamButton() {
  const options = {
    name: { label: "Name", hint: "Letters, digits, dots, dashes and underscores.", required: true },
    ...streamOptions(({ key }) => key !== "name"),
  };
  const defaults = defaultValues(options);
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
  const options = streamOptions(({ fixed }) => !fixed);
  const before = { ...defaultValues(options), ...flatten(stream) };
  return actionButton({
    label: "Edit options",
    confirm: "Save",
    refusal: stream["declared-in-file"] && DECLARED_IN_FILE,
    question: () => "A shorter retention removes stored messages, also unacknowledged ones.",
    fields: () => optionFields(options, before),
    async run(values) {
      const body = changedOptions(options, before, values);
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
