/** @import { Page } from "../lib/page.js" */
import { actionButton, change, forecast } from "../components/dialogs.js";
import { input } from "../components/forms.js";
import { preview } from "../components/message.js";
import { Pager } from "../components/paged-list.js";
import { table } from "../components/table.js";
import { empty, heading, link, name, notice } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { bytes, dateTime, duration, plural } from "../lib/format.js";
import { saveParams } from "../lib/url.js";

const PAGE_SIZE = 50;

/** @param {Page} page */
export function delayedView(page) {
  const pager = new Pager(PAGE_SIZE, page.refresh);
  const filter = input("filter", { placeholder: "Filter, such as jobs/#", "aria-label": "Topic filter" });
  filter.value = page.params.filter ?? "";
  const title = h("h2", "Messages");
  const overdue = h("div");
  const body = h("div");
  function filterChanged() {
    pager.rewind();
    saveParams({ filter: filter.value.trim() });
    page.refresh();
  }
  page.poll(5000, async (get) => {
    const chosen = filter.value.trim();
    /** @type {Api.DelayedList} */
    const list = await get("/delayed", { filter: chosen, ...pager.query });
    if (!pager.show(list)) return;
    patch(title, `${plural(list["stored-messages"], "message")}, ${bytes(list["stored-bytes"])}`);
    patch(overdue, list["overdue-seconds"] > 0 && overdueNotice(list["overdue-seconds"]));
    patch(body, list.items.length ? delayedTable(list.items, page) : nothing(chosen, list));
  });
  const toolbar = h("div.toolbar", { onchange: filterChanged }, title, filter, cancelMatching(filter, page));
  return [
    heading("Delayed messages", "Stored until they are due, the first due first."),
    overdue,
    h("section.card", { "aria-label": "Delayed messages" }, toolbar, body, pager.element),
  ];
}

/** @param {number} seconds */
function overdueNotice(seconds) {
  return notice(
    "warn",
    `The oldest message is ${duration(seconds)} overdue. It waits for its subscribers, or for delayed.release-rate.`,
  );
}

/** @param {string} filter @param {Api.DelayedList} list */
function nothing(filter, list) {
  if (list["next-cursor"]) return empty("No matches yet", "Later messages are on the next page.");
  if (filter) return empty("No matches", "Change or clear the filter.");
  return empty("No delayed messages", [
    link("Publish", "publish", { topic: "$delayed/60/jobs/a" }),
    " to $delayed/SECONDS/TOPIC to have a message published later.",
  ]);
}

/** @param {Api.DelayedMessage[]} messages @param {Page} page */
function delayedTable(messages, page) {
  return table(messages, (message) => message.id, {
    Due: (message) => dateTime(message.due),
    Topic: (message) => name(message.topic),
    Publisher: (message) => name(message.publisher),
    Payload: (message) => preview(message.preview),
    QoS: (message) => message.qos,
    Size: (message) => bytes(message.bytes),
    Action: (message) => cancelOne(message, page),
  });
}

/** @param {Api.DelayedMessage} message @param {Page} page */
function cancelOne({ id, topic }, page) {
  return actionButton({
    label: "Cancel message",
    destructive: true,
    question: () => ["Cancel the delayed message to ", name(topic), "? It will never be published."],
    async run() {
      await change("DELETE", `/delayed/${encodeURIComponent(id)}`);
      page.refresh();
      return "Delayed message cancelled.";
    },
  });
}

/** @param {HTMLInputElement} input @param {Page} page */
function cancelMatching(input, page) {
  const selection = () => ({ filter: input.value.trim(), all: String(!input.value.trim()) });
  return actionButton({
    label: "Cancel all matching",
    destructive: true,
    question: () => [
      "Cancel every delayed message to ",
      input.value.trim() ? name(input.value.trim()) : "any topic",
      "? They will never be published.",
    ],
    count: () => forecast("DELETE", "/delayed", { query: selection() }),
    async run(_, outcome, discard) {
      let cancelled = 0;
      let uncertain = 0;
      let cursor = "";
      do {
        /** @type {Api.CancelledDelays} */
        const part = await change("DELETE", "/delayed", { query: { ...selection(), cursor, discard } });
        cancelled += part.cancelled;
        uncertain += part.uncertain ?? 0;
        cursor = part["next-cursor"] ?? "";
        patch(outcome, `${plural(cancelled, "message")} cancelled so far.`);
      } while (cursor);
      page.refresh();
      const doubt = uncertain > 0 ? ` ${uncertain} more removed, which may have been delivered.` : "";
      return `${plural(cancelled, "delayed message")} cancelled.${doubt}`;
    },
  });
}
