/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";
import { number } from "../lib/format.js";

/** A text of up to this length, such as a figure with its unit, stays on one line. */
const SHORT_TEXT = 20;

/**
 * A column whose cells are numbers, or null for unknown, is formatted and aligned right.
 * @template T
 * @param {T[]} rows
 * @param {(row: T) => string | number} key identifies a row across updates
 * @param {Record<string, (row: T) => Child>} columns by heading
 */
export function table(rows, key, columns) {
  const labels = Object.keys(columns);
  const cells = rows.map((row) => labels.map((label) => columns[label](row)));
  const head = labels.map((label, i) => h(isNumeric(cells[0]?.[i]) ? "th.number" : "th", { scope: "col" }, label));
  const body = rows.map((row, r) =>
    h(
      "tr",
      { "data-key": key(row) },
      cells[r].map((value, i) => cell(labels[i], value)),
    ),
  );
  return h("div.table", h("table", h("thead", h("tr", head)), h("tbody", body)));
}

/** @param {string} label shown beside the value at phone width @param {Child} value */
function cell(label, value) {
  const attributes = { "data-label": label };
  if (isNumeric(value)) return h("td.number", attributes, number(value));
  return h(typeof value === "string" && value.length <= SHORT_TEXT ? "td.short" : "td", attributes, value);
}

/** @param {Child} value */
function isNumeric(value) {
  return typeof value === "number" || value === null;
}
