/** @import { Page } from "../lib/page.js" */
import { field, form, input } from "../components/forms.js";
import { payloadBlock } from "../components/payload.js";
import { TopicTree } from "../components/topic-tree.js";
import { card, empty, heading, linkButton, name, notice, properties } from "../components/widgets.js";
import { isAdmin } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { bytes, dateTime, plural } from "../lib/format.js";
import { navigate } from "../lib/url.js";

/** @param {Page} page */
export function topicsView(page) {
  const title = heading("Topics", "What is published on any node while this page is open, and what is retained.");
  if (!isAdmin()) return [title, notice("neutral", "This shows every topic's payload, so it needs the admin role.")];
  const filter = page.params.filter || "#";
  const controls = form(
    { label: "Watch", submit: async (values) => navigate("topics", { filter: values.filter.trim() }) },
    field("Topic filter", input("filter", { type: "search", value: filter })),
  );
  controls.classList.add("inline");
  const tree = new TopicTree(page, filter);
  const details = h("div");
  page.poll(1000, async (get) => {
    /** @type {Api.TopicTree} */
    const answer = await get("/topics", { filter, ...tree.query });
    tree.show(answer);
    patch(details, selectedTopic(answer.items.find((each) => each.topic === tree.selected)));
  });
  return [title, h("section.card", controls), h("div.split", tree.element, details)];
}

/** @param {Api.TopicLevel | undefined} level */
function selectedTopic(level) {
  if (!level) return card("Selected topic", empty("No topic is selected", "Choose one to follow its value."));
  const { topic, branch, last } = level;
  const filter = branch ? `${topic}/#` : topic;
  return card(
    "Selected topic",
    h(
      "div.stack.padded",
      name(topic),
      last ? lastValue(last) : h("p.muted", `${plural(level.messages, "message")}, all on the topics below it.`),
      h(
        "div.actions",
        branch && linkButton("Watch only this branch", "topics", { filter }),
        linkButton("Test client", "publish", { filter, topic }),
        last && linkButton("Explain", "explain", { topic }),
      ),
    ),
  );
}

/** @param {NonNullable<Api.TopicLevel["last"]>} last */
function lastValue(last) {
  return [
    properties([
      ["Published", last.time ? dateTime(last.time) : "Before this page was opened"],
      ["Size", bytes(last.bytes)],
      ["Retained", last.retained ? "Yes" : "No"],
    ]),
    payloadBlock(last),
    !last.complete && h("small", "This is only its beginning. The test client shows whole messages."),
  ];
}
