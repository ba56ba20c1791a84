// Creating, editing and deleting streams.
/** @import { Page } from "../lib/page.js" */
import { request } from "../lib/api.js";
import { patch } from "../lib/dom.js";
import { number, plural } from "../lib/format.js";
import { navigate } from "../lib/url.js";
import { actionButton, change, countUpdate, forecast } from "./dialogs.js";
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
    // Left empty, so that the broker can tell whether the user has chosen a key.
    key: { ...streamOptions(({ key }) => key === "key").key, value: "" },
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
    count: (values) => countUpdate(streamPath(stream.name), {}, changedOptions(options, before, values)),
    async run(values, _, discard) {
      const body = changedOptions(options, before, values);
      if (!Object.keys(body).length) throw new Error("Nothing was saved, because you have changed no field.");
      await change("PATCH", streamPath(stream.name), { query: { discard }, body });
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
    fields: () => field("Key", input("key", { required: true })),
    async count({ key }, outcome) {
      const { messages, letters, groups, confirm } = await purgeKey(stream, key, null, outcome);
      const jobs = [...groups].map(([group, count]) => `${plural(count, "unfinished job")} of ${group}`);
      const all = `This gives up ${plural(messages, "message")} and ${plural(letters, "dead letter")}.`;
      const question = jobs.length ? `${all} That drops ${jobs.join(", and ")}.` : all;
      return { question: messages + letters ? question : "", confirm };
    },
    async run({ key }, outcome, discard) {
      const total = await purgeKey(stream, key, discard, outcome);
      done();
      const others = `${plural(total.unfinished, "unfinished job")} and ${plural(total.letters, "dead letter")}`;
      return `Purged ${plural(total.messages, "message")}, with ${others}.`;
    },
  });
}

/**
 * Repeats the request to its end, also if the dialog is closed, since half a purge is of no use.
 * @param {Api.Stream} stream @param {string} key @param {string | null} discard null to count only
 * @param {HTMLElement} progress
 */
async function purgeKey(stream, key, discard, progress) {
  const dryRun = discard === null;
  // All steps of a count end at the time of the first.
  let confirm = discard ?? "true";
  const total = { messages: 0, unfinished: 0, letters: 0, groups: /** @type {Map<string, number>} */ (new Map()) };
  /** @type {string | undefined} */
  let cursor;
  do {
    const body = { key, cursor, "dry-run": dryRun };
    /** @type {Api.Counts & { "next-cursor"?: string | null, "unfinished-by-group": Api.Counts, confirm?: string }} */
    const step = await (dryRun ? request : change)("POST", `${streamPath(stream.name)}/purge`, {
      query: { discard: confirm },
      body,
    });
    confirm = step.confirm ?? confirm;
    total.messages += step.messages;
    total.unfinished += step.unfinished;
    total.letters += step["dead-letters"];
    for (const [group, count] of Object.entries(step["unfinished-by-group"]))
      total.groups.set(group, count + (total.groups.get(group) ?? 0));
    cursor = step["next-cursor"] ?? undefined;
    patch(progress, notice("info", `${number(total.messages)} so far, with ${number(step.remaining)} left to scan`));
  } while (cursor);
  return { ...total, confirm };
}

/** @param {Api.Stream} stream */
export function deleteStreamButton(stream) {
  const groups = plural(stream.subscriptions.length, "durable group");
  return actionButton({
    label: "Delete stream",
    destructive: true,
    refusal: stream["declared-in-file"] && DECLARED_IN_FILE,
    question: () => ["Delete ", name(stream.name), ` with its ${groups}? This cannot be undone.`],
    count: () => forecast("DELETE", streamPath(stream.name)),
    async run(_values, _outcome, discard) {
      /** @type {{ dropped: number }} */
      const { dropped } = await change("DELETE", streamPath(stream.name), { query: { discard } });
      navigate("streams");
      return `Stream deleted.${dropped ? ` Dropped ${plural(dropped, "unfinished job")}.` : ""}`;
    },
  });
}
