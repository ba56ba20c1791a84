/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";
import { truncate } from "../lib/format.js";
import { openDialog } from "./dialogs.js";
import { payloadBlock } from "./payload.js";
import { badge, breakable, name, properties } from "./widgets.js";

const PROPERTIES = /** @type {const} */ ([
  ["Content type", "content-type"],
  ["Payload format", "payload-format"],
  ["Response topic", "response-topic"],
  ["Correlation data (Base64)", "correlation-data-base64"],
]);

/** @param {string | null | undefined} text absent for a binary payload */
export function preview(text) {
  return typeof text === "string" ? h("bdi.preview", breakable(truncate(text, 120))) : badge("binary");
}

/**
 * The properties and the payload.
 * @param {Omit<Api.Message, "topic">} message
 */
export function messageContent(message) {
  const userProperties = message["user-properties"] ?? [];
  /** @type {[string, Child][]} */
  const present = PROPERTIES.flatMap(([label, key]) =>
    message[key] === undefined ? [] : [[label, name(message[key])]],
  );
  return [
    present.length > 0 && properties(present),
    userProperties.length > 0 && [
      h("h3", "User properties"),
      properties(userProperties.map((each) => [each.name, name(each.value)])),
    ],
    payloadBlock(message),
  ];
}

/** @param {Api.Message} message @param {[string, Child][]} details @param {Child} [more] shown below those */
export function showMessage(message, details, more) {
  openDialog("Message", (close) =>
    h(
      "div.stack.padded",
      properties([["Topic", name(message.topic)], ...details]),
      more,
      messageContent(message),
      h("div.actions", h("button", { onclick: close }, "Close")),
    ),
  );
}
