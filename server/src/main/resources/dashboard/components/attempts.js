import { h } from "../lib/dom.js";
import { NONE, dateTime, truncate } from "../lib/format.js";
import { table } from "./table.js";
import { name } from "./widgets.js";

/**
 * What a worker reported. A table of many jobs shows only its beginning.
 * @param {string | null | undefined} text @param {number} [length]
 */
export function errorText(text, length = Infinity) {
  return text ? h("bdi.error", { title: text.length > length && text }, truncate(text, length)) : NONE;
}

/**
 * The failed attempts that the broker has kept of a job or a dead letter.
 * @param {Api.Attempt[] | undefined} history oldest first
 */
export function attemptsTable(history = []) {
  if (!history.length) return null;
  const omitted = history[history.length - 1].attempt > history.length;
  return [
    h("h3", "Failed attempts"),
    table(history, (each) => each.attempt, {
      Attempt: (each) => [String(each.attempt), h("small", dateTime(each.time))],
      Worker: (each) => name(each.worker || NONE),
      Error: (each) => [errorText(each.error), h("small", each.reason.replaceAll("_", " "))],
    }),
    omitted && h("small", "The broker keeps the first attempt and the last four."),
  ];
}
