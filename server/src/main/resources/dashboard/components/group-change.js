// Gives a durable group another key, filter or number of partitions.
/** @import { Page } from "../lib/page.js" */
/** @import { Options } from "./options.js" */
import { groupId } from "../lib/topics.js";
import { actionButton, change, countUpdate } from "./dialogs.js";
import { changedOptions, flatten, optionFields } from "./options.js";

/** @type {Options} */
const OPTIONS = {
  key: {
    label: "Keep order by",
    hint: "topic, topic-level:N, client-id, user-property:NAME or json:FIELD.",
    required: true,
  },
  filter: {
    label: "Topic filter",
    hint: "Workers that were started with --group follow by themselves. Others must subscribe with the new one.",
    required: true,
  },
  partitions: { label: "Partitions", required: true },
};

/** @param {Api.Group} group @param {Page} page */
export function redefineButton(group, page) {
  const { key } = flatten(group.settings);
  const coming = group.change ?? { key, filter: group.filter, partitions: group.partitions };
  const before = { key: coming.key, filter: coming.filter, partitions: String(coming.partitions) };
  return actionButton({
    label: "Change key or filter",
    confirm: "Change",
    refusal: group["read-only"],
    question: () =>
      "The change applies to the jobs that are published from now on. They wait until the group has finished those " +
      "that it has, so that none is lost, repeated or overtaken.",
    fields: () => optionFields(OPTIONS, before),
    count: (values) => countUpdate("/group", groupId(group), changedOptions(OPTIONS, before, values)),
    async run(values, _, discard) {
      const body = changedOptions(OPTIONS, before, values);
      if (!Object.keys(body).length) throw new Error("Nothing was saved, because you have changed no field.");
      /** @type {Api.Group} */
      const answer = await change("PATCH", "/group", { query: { ...groupId(group), discard }, body });
      page.refresh();
      return answer.change ? "The group first finishes its earlier jobs." : "Changed and in force.";
    },
  });
}
