// The buttons that move a durable group in its stream.
/** @import { Page } from "../lib/page.js" */
import { request } from "../lib/api.js";
import { plural } from "../lib/format.js";
import { groupId } from "../lib/topics.js";
import { actionButton, change, forecast } from "./dialogs.js";
import { POSITION_HINT, field, input } from "./forms.js";

/** @typedef {{ to: string, moved: { dropped: number, replayed: number, exact: boolean }, warnings: string[] }} Moved */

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
    async count({ since }) {
      const body = { since: since.trim(), "dry-run": true };
      /** @type {Moved} */
      const plan = await request("POST", "/group/replay", { query: groupId(group), body });
      const warnings = plan.warnings.map((warning) => ` Note that ${warning}.`).join("");
      // An age would be a later time by then.
      return { question: `This replays ${jobs(plan, "replayed")}.${warnings}`, confirm: plan.to };
    },
    async run(_values, _outcome, since) {
      /** @type {Moved} */
      const answer = await request("POST", "/group/replay", { query: groupId(group), body: { since } });
      page.refresh();
      return `Replaying ${jobs(answer, "replayed")}.`;
    },
  });
}

/** @param {Record<string, string>} values */
function seekBody({ to, partition }) {
  return { to: to.trim(), partition: partition ? Number(partition) : undefined };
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
    count: (values) => forecast("POST", "/group/seek", { query: groupId(group), body: seekBody(values) }),
    async run(values, _, discard) {
      const query = { ...groupId(group), discard };
      /** @type {Moved} */
      const answer = await change("POST", "/group/seek", { query, body: seekBody(values) });
      page.refresh();
      return `Cursor moved to ${answer.to}.${answer.moved.dropped ? ` Dropped ${jobs(answer, "dropped")}.` : ""}`;
    },
  });
}
