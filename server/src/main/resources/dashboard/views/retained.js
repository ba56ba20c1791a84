/** @import { Page } from "../lib/page.js" */
import { actionButton, change, toast } from "../components/dialogs.js";
import { input } from "../components/forms.js";
import { preview, showMessage } from "../components/message.js";
import { PagedList } from "../components/paged-list.js";
import { table } from "../components/table.js";
import { empty, heading, link, name } from "../components/widgets.js";
import { describeError, request } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, duration } from "../lib/format.js";

/** @param {Page} page */
export function retainedView(page) {
  const list = new PagedList(
    page,
    { title: "Topics" },
    input("filter", { placeholder: "Filter, such as site/+/state", "aria-label": "Topic filter" }),
  );
  page.poll(5000, async (get) => {
    const none = empty("No retained messages", [
      link("Publish", "publish", { retain: "true" }),
      " a message with the retain flag to keep it for new subscribers.",
    ]);
    /** @type {Api.List<Api.RetainedSummary>} */
    const messages = await get("/retained", list.query);
    list.show(messages, (items) => retainedTable(items, page), none);
  });
  return [heading("Retained messages", "The last value of each topic, sent to new subscribers."), list.element];
}

/** @param {Api.RetainedSummary[]} messages @param {Page} page */
function retainedTable(messages, page) {
  return table(messages, (message) => message.topic, {
    Topic: ({ topic }) => h("button.link", { onclick: () => open(topic) }, name(topic)),
    Payload: (message) => preview(message.preview),
    QoS: (message) => message.qos,
    Size: (message) => bytes(message.bytes),
    Action: ({ topic }) => !topic.startsWith("$SYS/") && deleteButton(topic, page),
  });
}

/** @param {string} topic */
async function open(topic) {
  try {
    /** @type {Api.Retained} */
    const message = await request("GET", "/retained/message", { query: { topic } });
    const expiry = message["expires-in"];
    showMessage(message, [
      ["QoS", message.qos],
      ["Size", bytes(message.bytes)],
      ["Expires", expiry === null ? "Never" : `in ${duration(expiry)}`],
    ]);
  } catch (error) {
    toast(describeError(error), "bad");
  }
}

/** @param {string} topic @param {Page} page */
function deleteButton(topic, page) {
  return actionButton({
    label: "Delete",
    destructive: true,
    question: () => ["Delete the retained message of ", name(topic), "? This cannot be undone."],
    async run() {
      await change("DELETE", "/retained/message", { query: { topic } });
      page.refresh();
      return "Retained message deleted.";
    },
  });
}
