/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";
import { number, truncate } from "../lib/format.js";
import { openDialog } from "./dialogs.js";
import { badge, name, properties } from "./widgets.js";

const MAX_SHOWN = 65_536;

const PROPERTIES = /** @type {const} */ ([
  ["Content type", "content-type"],
  ["Payload format", "payload-format"],
  ["Response topic", "response-topic"],
  ["Correlation data (Base64)", "correlation-data-base64"],
]);

/** @param {string | null | undefined} text absent for a binary payload */
export function preview(text) {
  return typeof text === "string" ? h("bdi.preview", truncate(text, 120)) : badge("binary");
}

/** @param {Api.Message} message @param {[string, Child][]} details */
export function showMessage(message, details) {
  const payload = message.payload ?? message["payload-base64"] ?? "";
  const userProperties = message["user-properties"];
  /** @type {[string, Child][]} */
  const present = PROPERTIES.flatMap(([label, key]) =>
    message[key] === undefined ? [] : [[label, name(message[key])]],
  );
  openDialog("Message", (close) =>
    h(
      "div.stack.padded",
      properties([["Topic", name(message.topic)], ...details, ...present]),
      userProperties.length > 0 && [
        h("h3", "User properties"),
        properties(userProperties.map((each) => [each.name, name(each.value)])),
      ],
      h("h3", message.payload === undefined ? "Payload (Base64)" : "Payload"),
      h("pre", truncate(payload, MAX_SHOWN)),
      payload.length > MAX_SHOWN && h("small", `The first ${number(MAX_SHOWN)} characters.`),
      h("div.actions", h("button", { onclick: close }, "Close")),
    ),
  );
}
