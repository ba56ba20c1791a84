/** @import { Page } from "../lib/page.js" */
import { PagedList } from "../components/paged-list.js";
import { flatten, optionList } from "../components/options.js";
import {
  STREAM_OPTIONS,
  createStreamButton,
  deleteStreamButton,
  editStreamButton,
  streamPath,
} from "../components/stream-actions.js";
import { streamBrowser } from "../components/stream-browser.js";
import { table } from "../components/table.js";
import { bar, card, empty, heading, link, name, notice } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { bytes, number } from "../lib/format.js";
import { groupName } from "../lib/topics.js";
import { subscriptionState } from "./subscription.js";

/** @param {Page} page */
export function streamsView(page) {
  const content = h("div.stack");
  const list = new PagedList(page, "Streams");
  page.poll(2000, async (get) => {
    /** @type {Omit<Api.List<Api.Stream>, "items"> & { streams: Api.Stream[] }} */
    const { streams, ...paging } = await get("/streams", list.query);
    list.show(
      { ...paging, items: streams },
      streamsTable,
      empty(
        "No streams yet",
        "A stream keeps messages while no worker runs, and can replay them. It needs storage.",
        "rotamq streams create orders --topic 'orders/#'",
      ),
    );
    patch(content, streams.map(unavailablePartitions), streams.length > 0 && durableSubscriptions(streams));
  });
  return [
    heading("Streams", "Partitioned logs on disk, and the durable subscriptions that read them.", createStreamButton()),
    list.element,
    content,
  ];
}

/** @param {Api.Stream[]} streams */
function streamsTable(streams) {
  return table(streams, (stream) => stream.name, {
    Stream: (stream) => link(name(stream.name), "stream", { stream: stream.name }),
    Topics: (stream) => name(stream.topics.join(", ")),
    Size: (stream) => bytes(stream.bytes),
    Messages: (stream) => stream.messages,
    Partitions: (stream) => stream.partitions,
    Subscriptions: (stream) => stream.subscriptions.length,
  });
}

/** @param {Page} page */
export function streamView(page) {
  const { stream: streamName = "" } = page.params;
  const [content, messages] = [h("div.stack"), card("Messages")];
  let browsing = false;
  page.poll(2000, async (get) => {
    /** @type {Api.Stream} */
    const stream = await get(streamPath(streamName));
    patch(
      content,
      heading(
        stream.name,
        ["Captures ", name(stream.topics.join(", ")), ", keyed by ", name(stream.key)],
        editStreamButton(stream, page),
        deleteStreamButton(stream),
      ),
      unavailablePartitions(stream),
      durableSubscriptions([stream]),
      card("Partitions", partitionsTable(stream)),
      card("Options", optionList(STREAM_OPTIONS, flatten(stream))),
    );
    if (!browsing) messages.append(streamBrowser(stream));
    browsing = true;
  });
  return [content, messages];
}

/** @param {Api.Stream} stream */
function unavailablePartitions({ name: stream, "unavailable-partitions": partitions = [] }) {
  return (
    partitions.length > 0 &&
    notice("bad", `The figures of ${stream} omit partitions without a leader: ${partitions.join(", ")}.`)
  );
}

/** @param {Api.Stream} stream */
function partitionsTable({ offsets, messages }) {
  return table(offsets, (each) => each.partition, {
    Partition: (each) => String(each.partition),
    ...(offsets[0]?.leader && { Leader: (each) => each.leader }),
    Messages: ({ start, end }) => bar(end - start, messages, number(end - start)),
    Size: (each) => bytes(each.bytes),
    "First offset": (each) => String(each.start),
    "Next offset": (each) => String(each.end),
  });
}

/** @param {Api.Stream[]} streams at least one */
function durableSubscriptions(streams) {
  const title = "Durable subscriptions";
  const rows = streams.flatMap((stream) => stream.subscriptions.map((each) => ({ ...each, stream: stream.name })));
  if (!rows.length)
    return card(
      title,
      empty(
        "No subscriptions yet",
        "Declare one, then start workers on its share group:",
        `rotamq streams subscribe ${streams[0].name} workers`,
      ),
    );
  const largest = Math.max(...rows.map((row) => row.lag));
  return card(
    title,
    table(rows, groupName, {
      Subscription: ({ stream, share, filter }) => [
        link(name(share), "subscription", { stream, share, filter }),
        h("small", name(filter)),
      ],
      State: subscriptionState,
      Type: (row) => row.type,
      Lag: (row) => bar(row.lag, largest, number(row.lag)),
      Consumers: (row) => row.consumers.length,
      "Blocked keys": (row) => row["blocked-keys"],
      "Dead letters": (row) => row.counts["dead-lettered"] ?? 0,
    }),
  );
}
