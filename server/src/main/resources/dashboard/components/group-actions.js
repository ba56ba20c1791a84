// The buttons that create and change groups.
/** @import { Page } from "../lib/page.js" */
/** @import { ActionMenu } from "./action-menu.js" */
/** @import { Options } from "./options.js" */
import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { groupId, groupName } from "../lib/topics.js";
import { navigate } from "../lib/url.js";
import { actionButton, change, countUpdate, forecast } from "./dialogs.js";
import { redefineButton } from "./group-change.js";
import { DURABLE_TYPES, groupOptions, subscriptionOptions } from "./group-options.js";
import { replayButton, seekButton } from "./group-replay.js";
import { changedOptions, defaultValues, flatten, optionFields } from "./options.js";
import { streamOptions } from "./stream-options.js";
import { linkButton, name } from "./widgets.js";

/**
 * The two common actions, and the others in a menu.
 * @param {Api.Group} group @param {Page} page @param {ActionMenu} menu
 */
export function groupActions(group, page, menu) {
  const others = group.durable
    ? [redefineButton, replayButton, seekButton, purgeButton, deleteButton]
    : [makeDurableButton, purgeButton];
  const trace = linkButton("Trace", "traces", { group: groupName(group) });
  return [
    editButton(group, page),
    pauseButton(group, page),
    menu.render(trace, ...others.map((button) => button(group, page))),
  ];
}

/** @param {Api.Group} group @param {Page} page */
function editButton(group, page) {
  const options = groupOptions(group.strategies);
  const before = flatten(group.settings);
  for (const key of group.automatic) before[key] = "auto";
  if (group.durable) delete before.key; // it has a dialog of its own
  return actionButton({
    label: "Edit options",
    confirm: "Save",
    refusal: group["read-only"],
    question: () => "A change applies to the next job. Other options stay as they are.",
    fields: () => optionFields(options, before),
    count: (values) => countUpdate("/group", groupId(group), changedOptions(options, before, values)),
    async run(values, _, discard) {
      const body = changedOptions(options, before, values);
      if (!Object.keys(body).length) throw new Error("Nothing was saved, because you have changed no field.");
      await change("PATCH", "/group", { query: { ...groupId(group), discard }, body });
      page.refresh();
      return "Saved and in force.";
    },
  });
}

/** @param {Api.Group} group @param {Page} page */
function pauseButton(group, page) {
  const { paused } = group;
  return actionButton({
    label: paused ? "Resume" : "Pause",
    question: () =>
      paused ? "Deliver messages again?" : "Stop deliveries? Running jobs finish, and the backlog grows.",
    async run() {
      const path = paused ? "/group/resume" : "/group/pause";
      /** @type {{ "in-flight": number }} */
      const { "in-flight": running } = await change("POST", path, { query: groupId(group), body: {} });
      page.refresh();
      return paused ? "Group resumed." : `Group paused.${running ? ` ${plural(running, "job")} still running.` : ""}`;
    },
  });
}

function affinityOption() {
  return {
    ...subscriptionOptions().affinity,
    hint: "none: a key's next job goes to any free worker. hash: always to the same one, which may keep state per key.",
  };
}

/** @param {Api.Group} group @param {Page} page */
function makeDurableButton(group, page) {
  /** @type {Options} */
  const options = {
    stream: { label: "Stream", hint: "Empty: the one that fits, or a new one." },
    type: { label: "Type", hint: "automatic keeps the order that the group has now.", choices: ["", ...DURABLE_TYPES] },
    affinity: { ...affinityOption(), choices: ["", "hash", "none"] },
    partitions: { label: "Partitions", hint: "Of a new stream." },
    key: { label: "Key", hint: "Of a new stream: client-id, topic, topic-level:N, user-property:NAME or json:FIELD." },
    ...streamOptions(({ section, type }) => section === "retention" && type !== "flag"),
  };
  const blank = Object.fromEntries(Object.keys(options).map((key) => [key, ""]));
  return actionButton({
    label: "Make durable",
    question: () =>
      "A stream will store this group's messages, also while no worker runs. Workers stay connected, and the " +
      "present backlog moves into the stream. Every field is optional.",
    fields: () => optionFields(options, blank),
    count: (values) =>
      forecast("POST", "/group/make-durable", { query: groupId(group), body: changedOptions(options, blank, values) }),
    async run(values, _, discard) {
      const body = changedOptions(options, blank, values);
      /** @type {{ moving?: string }} */
      const { moving } = await change("POST", "/group/make-durable", { query: { ...groupId(group), discard }, body });
      page.refresh();
      return moving ? `${moving}.` : "The group is durable.";
    },
  });
}

/** @param {Api.Group} group @param {Page} page */
function purgeButton(group, page) {
  return actionButton({
    label: "Purge backlog",
    destructive: true,
    question: () => [
      group.change ? "Discard the jobs from before the change of " : "Discard the backlog of ",
      name(groupName(group)),
      "? Jobs that arrive from now on stay. This cannot be undone.",
    ],
    count: () => forecast("DELETE", "/group/backlog", { query: groupId(group) }),
    async run(_values, _outcome, discard) {
      /** @type {{ purged: number }} */
      const { purged } = await change("DELETE", "/group/backlog", { query: { ...groupId(group), discard } });
      page.refresh();
      return `Purged ${plural(purged, "message")}.`;
    },
  });
}

/** @param {Api.Group} group */
function deleteButton(group) {
  return actionButton({
    label: "Delete group",
    destructive: true,
    refusal: group["read-only"],
    question: () => [
      "Delete ",
      name(groupName(group)),
      "? Its dead letters stay. A stream that keeps jobs until they are acknowledged goes with its last group.",
    ],
    count: () => forecast("DELETE", "/group", { query: groupId(group) }),
    async run(_values, _outcome, discard) {
      await change("DELETE", "/group", { query: { ...groupId(group), discard } });
      navigate("groups");
      return "Group deleted.";
    },
  });
}

/**
 * Creates a durable group, and its stream if it needs one. A plain group appears when its first worker subscribes.
 * @param {string} [filter] what the form suggests
 */
export function createGroupButton(filter = "") {
  /** @type {Options} */
  const main = {
    share: { label: "Share name", hint: "Workers subscribe to $share/NAME/FILTER.", required: true },
    filter: { label: "Topic filter", hint: "The topics of its jobs, such as jobs/#.", required: true, value: filter },
    key: {
      label: "Keep order by",
      hint: "topic, topic-level:N, client-id, user-property:NAME or json:FIELD. Empty: jobs run in any order.",
    },
    affinity: { ...affinityOption(), value: "none", needs: "key" },
    keep: { label: "Keep finished jobs for", hint: "For replays, such as 7d. Empty: none are kept." },
    "retry-for": {
      label: "Retry a failing job for",
      hint: "Such as 6h, or forever. Empty: 24 hours, unless you limit the attempts under More options.",
      placeholder: "24h",
    },
  };
  const others = subscriptionOptions();
  delete others["retry-for"];
  delete others.keep;
  delete others.affinity;
  // Left empty, so that the broker can tell whether the user has asked for a number of attempts.
  others["max-attempts"] = { ...others["max-attempts"], value: "" };
  /** @type {Options} */
  const more = {
    type: { label: "Type", hint: "automatic: key_shared with a key, else shared.", choices: ["", ...DURABLE_TYPES] },
    start: { label: "Start", hint: "In an existing stream: earliest, latest, an age or a time." },
    partitions: { label: "Partitions", hint: "Of a new stream." },
    ...others,
  };
  const gate = streamOptions(({ section }) => section === "deduplicate" || section === "sequence");
  const options = { ...main, ...more, ...gate };
  const defaults = defaultValues(options);
  return actionButton({
    label: "Create durable group",
    question: () =>
      "A durable group collects jobs also while no worker runs, retries those that fail, and keeps bad ones as dead " +
      "letters. It gets a stream of its own unless one has its topics and key, and no limits.",
    fields: () => [
      optionFields(main, defaults),
      h("details", h("summary", "More options"), optionFields(more, defaults)),
      h("details", h("summary", "Repeats and sequence numbers"), optionFields(gate, defaults)),
    ],
    async run(values) {
      const body = changedOptions(options, { ...defaults, filter: "", affinity: "hash" }, values);
      // The form proposes an affinity, which only key_shared has.
      if (!body.key || (body.type ?? "key_shared") !== "key_shared") delete body.affinity;
      /** @type {{ created: boolean, subscription: Api.GroupId }} */
      const { created, subscription } = await change("POST", "/groups", { body });
      navigate("group", groupId(subscription));
      return created ? "Group created." : "The group exists already.";
    },
  });
}
