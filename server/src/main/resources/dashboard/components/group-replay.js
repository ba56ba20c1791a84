// The buttons that move a durable group in its stream.
/** @import { Page } from "../lib/page.js" */
import { request } from "../lib/api.js";
import { plural } from "../lib/format.js";
import { groupId } from "../lib/topics.js";
import { actionButton, change } from "./dialogs.js";
import { POSITION_HINT, field, input } from "./forms.js";
import { notice } from "./widgets.js";

/** @typedef {{ to: string, moved: { dropped: number, replayed: number, exact: boolean } }} Moved */

/** @param {Moved} answer @param {"dropped" | "replayed"} count */
function jobs({ moved }, count) {
  const noun = count === "dropped" ? "unfinished job" : "finished job";
  return `${moved.exact || !moved[count] ? "" : "up to "}${plural(moved[count], noun)}`;
}

/** @param {Api.Group} group @param {Page} page */
export function replayButton(group, page) {
  return actionButton({
    label: "Replay",
    question: () => "Runs finished jobs again, as far as the stream has kept them. No unfinished job is dropped.",
    fields: () => [field("Since", input("since", { required: true, placeholder: "2h" }), POSITION_HINT)],
    async run({ since }) {
      /** @type {Moved} */
      const answer = await change("POST", "/group/replay", { query: groupId(group), body: { since: since.trim() } });
      page.refresh();
      return `Replaying ${jobs(answer, "replayed")}.`;
    },
  });
}

/** @param {Api.Group} group @param {Page} page */
export function seekButton(group, page) {
  return actionButton({
    label: "Seek",
    destructive: true,
    question: () => "Jobs from that position on are delivered again, and the unfinished jobs before it are dropped.",
    fields: () => [
      field("Position", input("to", { required: true }), `earliest, latest, an offset or a time. ${POSITION_HINT}`),
      field("Partition", input("partition", { type: "number", min: 0, placeholder: "All" })),
    ],
    async run({ to, partition }, outcome) {
      const query = groupId(group);
      const body = { to: to.trim(), partition: partition ? Number(partition) : undefined };
      if (outcome.dataset.confirmed !== JSON.stringify(body)) {
        /** @type {Moved} */
        const plan = await request("POST", "/group/seek", { query, body: { ...body, "dry-run": true } });
        if (plan.moved.dropped > 0) {
          outcome.dataset.confirmed = JSON.stringify(body);
          return notice("warn", `This drops ${jobs(plan, "dropped")}. Press Seek again to go on.`);
        }
      }
      /** @type {Moved} */
      const answer = await change("POST", "/group/seek", { query, body });
      page.refresh();
      return `Cursor moved to ${answer.to}.${answer.moved.dropped ? ` Dropped ${jobs(answer, "dropped")}.` : ""}`;
    },
  });
}
