// The figures and the waiting keys of a stream with `deduplicate` or `sequence`.
/** @import { Page } from "../lib/page.js" */
import { h } from "../lib/dom.js";
import { NONE, duration, number, plural } from "../lib/format.js";
import { actionButton, change } from "./dialogs.js";
import { streamPath } from "./stream-actions.js";
import { table } from "./table.js";
import { badge, card, empty, name, stat } from "./widgets.js";

export const MAX_GAPS = 20;

/** @param {Api.Stream} stream */
export function gateFigures({ gate, deduplicate, sequence }) {
  if (!gate) return null;
  return h(
    "div.stats",
    stat(
      "Repeats dropped",
      number(gate.repeats),
      deduplicate ? `${plural(gate.ids, "id")} remembered` : "by their number",
    ),
    sequence && [
      stat("Parked", number(gate["parked-messages"]), `for ${plural(gate["waiting-keys"], "key")}`),
      stat("Gaps skipped", number(gate.gaps), `${plural(gate.missing, "number")} missing`),
      stat("Rejected", number(gate.late + gate.conflicts + gate.unreadable), "late, conflicting or unreadable"),
    ],
  );
}

/** @param {Api.Stream} stream @param {Api.Gaps} gaps @param {Page} page */
export function waitingKeys(stream, { items, total }, page) {
  if (!items.length)
    return card("Waiting keys", empty("No key waits", "A key waits while one of its numbers is missing."));
  return card(
    "Waiting keys",
    table(items, (gap) => JSON.stringify([gap.key, gap.generation]), {
      Key: (gap) => name(gap.key),
      ...(items.some((gap) => gap.generation) && { Generation: (gap) => name(gap.generation) }),
      Missing: missing,
      Parked: (gap) => gap.parked,
      Age: (gap) => duration(gap["age-seconds"]),
      State: (gap) => (gap.stopped ? badge("Stopped", "bad") : badge("Waiting", "warn")),
      Action: (gap) => skipButton(stream, gap, page),
    }),
    total > items.length && h("div.pager", `The most urgent ${items.length} of ${number(total)}`),
  );
}

/** @param {Api.Gap} gap */
function missing({ next, missing: count }) {
  if (!count) return NONE;
  return count === 1 ? String(next) : `${next}–${next + count - 1}`;
}

/** @param {Api.Stream} stream @param {Api.Gap} gap @param {Page} page */
function skipButton(stream, gap, page) {
  const { key, generation } = gap;
  return actionButton({
    label: gap.missing ? "Skip gap" : "Resume",
    question: () =>
      gap.missing
        ? [`Go on without ${missing(gap)} of `, name(key), "? What comes of it later is rejected as late."]
        : ["Release the parked messages of ", name(key), "? Nothing is missing before them."],
    async run() {
      await change("POST", `${streamPath(stream.name)}/gaps/skip`, { body: { key, generation } });
      page.refresh();
      return "The parked messages are released.";
    },
  });
}
