// The options of both kinds of group, as the API's schema declares them.
/** @import { Options } from "./options.js" */
import { schemaProperties } from "../lib/api.js";
import { splitHelp } from "./options.js";

export const DURABLE_TYPES = ["shared", "key_shared", "failover", "exclusive"];

/** @param {string} schema @returns {Options} */
function optionsOf(schema, prefix = "") {
  return Object.fromEntries(
    Object.entries(schemaProperties(schema)).map(([key, property]) => {
      const { hint, zero } = splitHelp(property.description);
      return [
        prefix + key,
        { label: property.title, hint, zero, choices: property.enum, value: property["x-pool-default"] },
      ];
    }),
  );
}

/** Those that a durable group stores. */
export function subscriptionOptions() {
  return { ...optionsOf("RetryOptions"), ...optionsOf("DurableOptions") };
}

/**
 * All that no button sets. A group shows those that the broker reports for it.
 * @param {string[]} strategies
 * @returns {Options}
 */
export function groupOptions(strategies) {
  const { strategy, key, ...others } = optionsOf("GroupOptions");
  delete others.paused;
  delete others.backlog;
  return {
    strategy: { ...strategy, choices: strategies },
    key,
    ...subscriptionOptions(),
    ...others,
    ...optionsOf("BacklogOptions", "backlog."),
  };
}
