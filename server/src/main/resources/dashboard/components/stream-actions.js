// Creating, editing and deleting streams.
/** @import { Page } from "../lib/page.js" */
import { patch } from "../lib/dom.js";
import { number, plural } from "../lib/format.js";
import { navigate } from "../lib/url.js";
import { actionButton, change } from "./dialogs.js";
import { field, input } from "./forms.js";
import { changedOptions, defaultValues, flatten, optionFields } from "./options.js";
import { streamOptions } from "./stream-options.js";
import { name, notice } from "./widgets.js";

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

/** @param {Api.Stream} stream @param {() => void} done */
export function purgeKeyButton(stream, done) {
  return actionButton({
    label: "Purge a key",
    confirm: "Purge",
    destructive: true,
    question: () => "Removes the messages of one key, finished or not, and their dead letters. This cannot be undone.",
    fields: () => [field("Key", input("key", { required: true }))],
    async run({ key }, outcome) {
      const total = { messages: 0, unfinished: 0, letters: 0 };
      /** @type {string | undefined} */
      let cursor;
      // It goes on if the dialog is closed, since half a purge is of no use.
      do {
        /** @type {Api.Counts & { "next-cursor"?: string | null }} */
        const step = await change("POST", `${streamPath(stream.name)}/purge`, { body: { key, cursor } });
        total.messages += step.messages;
        total.unfinished += step.unfinished;
        total.letters += step["dead-letters"];
        cursor = step["next-cursor"] ?? undefined;
        patch(outcome, notice("info", `${number(total.messages)} so far, with ${number(step.remaining)} left to scan`));
      } while (cursor);
      done();
      const others = `${plural(total.unfinished, "unfinished job")} and ${plural(total.letters, "dead letter")}`;
      return `Purged ${plural(total.messages, "message")}, with ${others}.`;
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
      /** @type {{ dropped: number }} */
      const { dropped } = await change("DELETE", streamPath(stream.name));
      navigate("streams");
      return `Stream deleted.${dropped ? ` Dropped ${plural(dropped, "unfinished job")}.` : ""}`;
    },
  });
}
