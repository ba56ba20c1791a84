// Shows and edits the options of streams and groups. The broker validates them.
/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";
import { NONE } from "../lib/format.js";
import { checkbox, field, input, select } from "./forms.js";
import { name, properties, withCode } from "./widgets.js";

/**
 * @typedef {object} Option
 * @property {string} label
 * @property {string} [hint]
 * @property {string} [zero] what 0 means
 * @property {string} [placeholder]
 * @property {string[]} [choices]
 * @property {boolean} [required]
 * @property {string} [needs] the option without which it has no effect
 * @property {string | number | boolean | string[]} [value] in a new group or stream
 */
/** @typedef {Record<string, Option>} Options by dotted key */
/** @typedef {Record<string, string | number | boolean | string[]>} Values by dotted key */

/**
 * Turns `{ a: { b: 1 } }` into `{ "a.b": 1 }`.
 * @param {object} tree
 * @returns {Values}
 */
export function flatten(tree, prefix = "") {
  return Object.fromEntries(
    Object.entries(tree).flatMap(([key, value]) =>
      value && typeof value === "object" && !Array.isArray(value)
        ? Object.entries(flatten(value, `${prefix}${key}.`))
        : [[prefix + key, value ?? ""]],
    ),
  );
}

/**
 * Parts the sentence on what 0 means from the rest.
 * @param {string} [help]
 */
export function splitHelp(help = "") {
  const [before, zero, after] = help.split(/ 0: (.*?)\.(?= |$)/);
  return { hint: before + (after ?? ""), zero };
}

/** @param {Options} options @returns {Values} */
export function defaultValues(options) {
  return Object.fromEntries(Object.entries(options).map(([key, { value = "" }]) => [key, value]));
}

/** @param {Options} options @param {Values} values */
export function optionList(options, values) {
  const list = properties(
    present(options, values).map(([key, { label, zero }]) => {
      const text = [values[key]].flat().join("\n");
      return [label, zero && /^0s?$/.test(text) ? meaningOfZero(zero) : name(text || NONE)];
    }),
  );
  return h("div.padded", list);
}

/**
 * The help names a setting where 0 means that its value applies.
 * @param {string} zero
 */
function meaningOfZero(zero) {
  return /^[a-z-]+(\.[a-z-]+)+$/.test(zero) ? "the broker's default" : withCode(zero);
}

/**
 * A control for each option that has a value: a checkbox for a flag, and a line for each item of a list.
 * @param {Options} options
 * @param {Values} values
 * @returns {Child}
 */
export function optionFields(options, values) {
  const fields = present(options, values).map(([key, { label, zero, choices, required, ...option }]) => {
    const help = [option.hint, zero && `0: ${zero}.`].filter(Boolean).join(" ");
    const hint = help && withCode(help);
    const value = values[key];
    if (typeof value === "boolean") return h("div", checkbox(label, key, value), h("small", hint));
    if (Array.isArray(value))
      return field(label, h("textarea", { name: key, required, rows: 2 }, value.join("\n")), hint);
    if (!choices) return field(label, input(key, { value, required, placeholder: option.placeholder }), hint);
    const labels = [...new Set([...choices, String(value)])].map((choice) => [choice, choice || "automatic"]);
    return field(label, select(key, Object.fromEntries(labels), String(value)), hint);
  });
  const element = h("div.row.options", fields);
  const hideUnneeded = () =>
    present(options, values).forEach(([, { needs }], i) => {
      const other = needs && element.querySelector(`[name="${needs}"]`);
      fields[i].hidden = other instanceof HTMLInputElement && !other.value.trim();
    });
  element.oninput = hideUnneeded;
  hideUnneeded();
  return element;
}

/**
 * A request with only what the user changed, so that it overwrites nobody else's change.
 * @param {Options} options
 * @param {Values} before what the fields were built from
 * @param {Record<string, string>} entered
 */
export function changedOptions(options, before, entered) {
  /** @type {Record<string, unknown>} */
  const request = {};
  for (const [key] of present(options, before)) {
    const value = parse(entered[key] ?? "", before[key]);
    if ([value].flat().join("\n") === [before[key]].flat().join("\n")) continue;
    const [section, leaf] = key.split(".");
    request[section] = leaf ? Object.assign(request[section] ?? {}, { [leaf]: value }) : value;
  }
  return request;
}

/** @param {string} text @param {Values[string]} before */
function parse(text, before) {
  if (typeof before === "boolean") return Boolean(text);
  if (text === before) return text;
  if (!Array.isArray(before)) return text.trim();
  return text
    .split("\n")
    .map((line) => (before.includes(line) ? line : line.trim()))
    .filter(Boolean);
}

/** @param {Options} options @param {Values} values */
function present(options, values) {
  return Object.entries(options).filter(([key]) => key in values);
}
