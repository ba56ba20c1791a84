/** @import { Page } from "../lib/page.js" */
import { change } from "../components/dialogs.js";
import { checkbox, field, form, input, qosField, select } from "../components/forms.js";
import { Subscriber } from "../components/subscriber.js";
import { card, heading, link, notice } from "../components/widgets.js";
import { h } from "../lib/dom.js";
import { dateTime } from "../lib/format.js";

/** @param {Page} page */
export function publishView(page) {
  const { params } = page;
  const subscriber = new Subscriber(page);
  const message = form(
    { label: "Publish", admin: true, submit: publish },
    field("Topic", input("topic", { required: true, value: params.topic, placeholder: "jobs/resize" })),
    field("Payload", h("textarea", { name: "payload", rows: 3, spellcheck: "false" })),
    h(
      "div.row",
      field("Encoding", select("encoding", { payload: "UTF-8 text", "payload-base64": "Base64" })),
      qosField(),
    ),
    checkbox("Retain", "retain", params.retain === "true"),
    h(
      "details",
      h("summary", "MQTT 5 properties"),
      h(
        "div.row",
        field("Content type", input("content-type")),
        field("Response topic", input("response-topic")),
        field("Expiry in seconds", input("message-expiry", { type: "number", min: 0 })),
      ),
      field("User properties", h("textarea", { name: "user-properties", rows: 3 }), "One name=value per line."),
    ),
  );
  return [
    heading("Test client", "Subscribes and publishes through this page. Access rules do not apply to it."),
    h("div.columns", subscriber.controls, card("Publish", message)),
    subscriber.messages,
  ];
}

/** @param {Record<string, string>} values */
async function publish({ topic, payload, encoding, qos, retain, "user-properties": pairs, ...optional }) {
  const given = Object.fromEntries(Object.entries(optional).filter(([, value]) => value));
  const body = {
    topic,
    [encoding]: payload,
    qos: Number(qos),
    retain: Boolean(retain),
    properties: { ...given, "user-properties": parsePairs(pairs) },
  };
  /** @type {{ matched: boolean }} */
  const { matched } = await change("POST", "/publish", { body });
  const text = `Published at ${dateTime(Date.now())}${matched ? "" : ", but no subscription matched"}. `;
  return notice(matched ? "good" : "warn", text, link("Explain this topic", "explain", { topic, qos }));
}

/** @param {string} text */
function parsePairs(text) {
  return text.split(/\r?\n/).flatMap((line, i) => {
    if (!line.trim()) return [];
    const equals = line.indexOf("=");
    if (equals < 0) throw new Error(`User properties, line ${i + 1}: expected name=value.`);
    return [[line.slice(0, equals).trim(), line.slice(equals + 1).trim()]];
  });
}
