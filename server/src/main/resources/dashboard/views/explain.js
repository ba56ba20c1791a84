/** @import { Page } from "../lib/page.js" */
import { checkbox, field, form, input, qosField } from "../components/forms.js";
import { table } from "../components/table.js";
import { badge, card, empty, heading, link, name, notice } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE, plural } from "../lib/format.js";
import { saveParams } from "../lib/url.js";
import { subscriptionsTable } from "./clients.js";

/** @type {Record<string, import("../components/widgets.js").Tone>} */
const TONES = { chosen: "good", eligible: "info", passed_over: "warn" };

/** @param {Page} page */
export function explainView(page) {
  const result = h("div.stack", { "aria-live": "polite" });
  const { topic, client, publisher, qos = "1", size, property, retain } = page.params;
  /** @type {Record<string, string>} */
  let query = { topic, client, publisher, qos, size, property, retain };

  page.poll(0, async (get) => {
    patch(
      result,
      query.topic
        ? explanation(await get("/explain", query))
        : h(
            "section.card",
            empty("Why did a message arrive twice, or not at all?", "Enter its topic and the receiving client."),
          ),
    );
  });

  /** @param {Record<string, string>} values */
  function submit(values) {
    query = { retain: "", ...values };
    saveParams(query);
    patch(result);
    return page.refresh();
  }

  const question = form(
    { label: "Explain", submit },
    h(
      "div.row",
      field("Topic", input("topic", { required: true, value: topic, placeholder: "factory/device07/temperature" })),
      field("Client", input("client", { value: client }), "The receiver. Leave empty to see all."),
      qosField(qos),
    ),
    h(
      "details",
      { open: Boolean(publisher || size || property || retain) },
      h("summary", "Publisher and message details"),
      h(
        "div.row",
        field("Publisher", input("publisher", { value: publisher }), "For No Local, access rules and affinity."),
        field(
          "User property",
          input("property", { value: property, placeholder: "name=value" }),
          "If a group takes its key from one.",
        ),
        field("Payload bytes", input("size", { type: "number", min: 0, value: size })),
      ),
      checkbox("Retain", "retain", retain === "true"),
    ),
  );
  return [
    heading("Explain", "Predicts the deliveries of a message. Nothing is sent, and no cursor moves."),
    h("section.card", question),
    result,
  ];
}

/** @param {Api.Explanation} answer */
function explanation(answer) {
  const { text, deliveries, groups, excluded, "more-groups": more } = answer;
  return [
    notice("info", text),
    subscribersCard(answer),
    deliveries.map((delivery, i) => card(`Delivery ${i + 1}`, deliveryDetails(delivery))),
    groups.map(groupChoice),
    more > 0 && notice("neutral", `${plural(more, "more group")} not listed. Name a client to see only its groups.`),
    excluded.length > 0 &&
      card(
        "Excluded",
        table(excluded, (row) => row.text, {
          Filter: (row) => name(row.filter ?? NONE),
          Reason: (row) => badge(row.reason, "warn"),
          Details: (row) => row.text,
        }),
      ),
  ];
}

/** @param {Api.Explanation} answer */
function subscribersCard({ subscribers = [], "more-subscribers": more = 0 }) {
  return (
    subscribers.length > 0 &&
    card(
      "Subscribers",
      table(subscribers, (row) => row.client, {
        Client: (row) => link(name(row.client), "client", { id: row.client }),
        Node: (row) => row.node,
      }),
      more > 0 && h("div.pager", h("span.muted", `${plural(more, "more subscriber")} not listed`)),
    )
  );
}

/** @param {Api.Delivery} delivery */
function deliveryDetails({ text, subscriptions }) {
  return [h("p.padded", text), subscriptionsTable(subscriptions)];
}

/** @param {Api.GroupChoice} choice */
function groupChoice({ group, strategy, affinity, "strategy-origin": origin, text, candidates, delivery }) {
  return card(
    `Group ${group}`,
    h("p.padded.tags", badge(strategy), affinity && badge(`affinity ${affinity}`), text),
    origin && h("p.padded", `Type: ${origin}`),
    candidates.length > 0 &&
      table(candidates, (row) => row.client, {
        Candidate: (row) => link(name(row.client), "client", { id: row.client }),
        Node: (row) => row.node,
        Outcome: (row) => badge(row.status.replace("_", " "), TONES[row.status]),
        Details: (row) => row.text,
      }),
    delivery && [h("h3", "Delivery if the client is chosen"), deliveryDetails(delivery)],
  );
}
