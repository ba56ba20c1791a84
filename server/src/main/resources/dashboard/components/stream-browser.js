import { describeError, request } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { dateTime } from "../lib/format.js";
import { field, form, input } from "./forms.js";
import { preview, showMessage } from "./message.js";
import { streamPath } from "./stream-actions.js";
import { table } from "./table.js";
import { empty, name, notice } from "./widgets.js";

const PAGE_SIZE = 20;

/**
 * Reads a stream page by page, starting with its newest messages. No cursor moves.
 * @param {Api.Stream} stream
 */
export function streamBrowser(stream) {
  const path = streamPath(stream.name);
  const first = stream.offsets.find(({ start, end }) => end > start)?.partition ?? 0;
  const partition = input("partition", {
    type: "number",
    required: true,
    min: 0,
    max: stream.partitions - 1,
    value: first,
  });
  const from = input("from", { placeholder: "earliest, an offset, 1h or a time" });
  const results = h("div");
  let nextOffset = "";

  async function newest() {
    /** @type {Api.Stream} */
    const { offsets } = await request("GET", path);
    const range = offsets.find((each) => each.partition === partition.valueAsNumber);
    return range && Math.max(range.start, range.end - PAGE_SIZE);
  }

  async function read() {
    const query = { partition: partition.value, from: from.value.trim() || (await newest()), limit: PAGE_SIZE };
    /** @type {{ messages: Api.StreamRecord[] }} */
    const { messages } = await request("GET", `${path}/messages`, { query });
    const last = messages.at(-1);
    nextOffset = last ? String(last.offset + 1) : from.value;
    patch(
      results,
      last ? recordsTable(messages) : empty("No messages here", "Try another partition or an earlier position."),
    );
  }

  read().catch((error) => patch(results, notice("bad", describeError(error))));
  const actions = h("button", { onclick: () => (from.value = nextOffset) }, "Next page");
  const controls = form(
    { label: "Read", submit: read, actions },
    field("Partition", partition),
    field("Position", from),
  );
  controls.classList.add("inline");
  return h("div", controls, results);
}

/** @param {Api.StreamRecord[]} records */
export function recordsTable(records) {
  return table(records, (record) => `${record.partition}:${record.offset}`, {
    Topic: (record) => h("button.link", { onclick: () => showRecord(record) }, name(record.topic)),
    Partition: (record) => String(record.partition),
    Offset: (record) => String(record.offset),
    Stored: (record) => dateTime(record.time),
    Key: (record) => name(record.key),
    Payload: (record) => preview(record.payload),
  });
}

/** @param {Api.StreamRecord} record */
function showRecord(record) {
  showMessage(record, [
    ["QoS", record.qos],
    ["Key", name(record.key)],
    ["Partition", record.partition],
    ["Offset", record.offset],
    ["Stored", dateTime(record.time)],
    ["Publisher", name(record.publisher)],
  ]);
}
