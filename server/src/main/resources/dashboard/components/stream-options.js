// The options of streams, as the broker declares them.
/** @import { Options, Values } from "./options.js" */
import { declaredStreamOptions } from "../lib/api.js";
import { splitHelp } from "./options.js";

/**
 * Without the slots, which have a button of their own.
 * @param {(option: Api.StreamOption) => boolean} [wanted]
 * @returns {Options} whose values are the defaults
 */
export function streamOptions(wanted = () => true) {
  return Object.fromEntries(
    declaredStreamOptions()
      .filter((option) => option.key !== "slots" && wanted(option))
      .map((option) => {
        const { key, label, help, choices, required, needs } = option;
        return [key, { label, ...splitHelp(help), choices, required, needs, value: defaultOf(option) }];
      }),
  );
}

/** @param {Api.StreamOption} option @returns {Values[string]} */
function defaultOf({ type, default: value }) {
  if (type === "filters") return [];
  return type === "flag" ? String(value) === "true" : String(value ?? "");
}
