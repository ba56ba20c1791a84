import { h } from "../lib/dom.js";
import { NONE, dateTime } from "../lib/format.js";
import { table } from "./table.js";
import { badge, empty, name } from "./widgets.js";

/** @param {Api.Refusal[]} refusals newest first */
export function refusalsTable(refusals) {
  if (!refusals.length) return empty("Nothing refused", "Refused requests and forced disconnects are listed here.");
  return table(refusals, (each) => each.time + each["client-id"] + each.operation + each.detail, {
    When: (each) => dateTime(each.time),
    Client: (each) => [
      name(each["client-id"] || NONE),
      h("small", name([each.username, each.address].filter(Boolean).join(" at "))),
    ],
    Operation: (each) => badge(each.operation, "warn"),
    Details: (each) => [h("code", each.reason), h("small", each.detail), each.remedy && h("small", each.remedy)],
    Count: (each) => each.count,
  });
}
