/** @import { Page } from "../lib/page.js" */
import { PagedList } from "../components/paged-list.js";
import { createGroupButton } from "../components/group-actions.js";
import { flatten, optionList } from "../components/options.js";
import {
  createStreamButton,
  deleteStreamButton,
  editStreamButton,
  purgeKeyButton,
  spreadStreamButton,
  streamPath,
} from "../components/stream-actions.js";
import { streamBrowser } from "../components/stream-browser.js";
import { MAX_GAPS, gateFigures, waitingKeys } from "../components/stream-gate.js";
import { groupLink, problemNotice, withDashboardFix } from "../components/problems.js";
import { streamOptions } from "../components/stream-options.js";
import { StreamSearch } from "../components/stream-search.js";
import { table } from "../components/table.js";
import { bar, card, empty, heading, link, name, notice } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE, bytes, number, plural } from "../lib/format.js";
import { groupName } from "../lib/topics.js";

/** @param {Page} page */
export function streamsView(page) {
  const content = h("div.stack");
  const list = new PagedList(page, { title: "Streams" });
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
    patch(content, streams.map(warnings));
  });
  return [
    heading("Streams", "Partitioned logs on disk, which durable groups read.", createStreamButton()),
    content,
    list.element,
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
    Groups: (stream) => stream.subscriptions.length,
  });
}

/** @param {Page} page */
export function streamView(page) {
  const { stream: streamName = "" } = page.params;
  const [content, details, messages] = [h("div.stack"), h("div.columns"), card("Browse a partition")];
  const search = new StreamSearch(streamName, page);
  let browsing = false;
  function readAgain() {
    search.repeat();
    messages.lastElementChild?.remove();
    browsing = false;
    page.refresh();
  }
  page.poll(2000, async (get) => {
    /** @type {Api.Stream} */
    const stream = await get(streamPath(streamName));
    /** @type {Api.Gaps | undefined} */
    const gaps = stream.sequence && (await get(`${streamPath(streamName)}/gaps`, { limit: MAX_GAPS }));
    patch(
      content,
      heading(
        stream.name,
        ["Captures ", name(stream.topics.join(", ")), ", keyed by ", name(stream.key)],
        createGroupButton(stream.topics[0]),
        editStreamButton(stream, page),
        spreadStreamButton(stream, page),
        purgeKeyButton(stream, readAgain),
        deleteStreamButton(stream),
      ),
      warnings(stream),
      gateFigures(stream),
      gaps && waitingKeys(stream, gaps, page),
      card("Durable groups", groupsTable(stream)),
    );
    patch(
      details,
      card("Partitions", partitionsTable(stream)),
      card("Options", optionList(streamOptions(), flatten(stream))),
    );
    if (!browsing) messages.append(streamBrowser(stream));
    browsing = true;
  });
  return [content, search.element, messages, details];
}

/** @param {Api.Stream} stream */
function warnings(stream) {
  return [
    unavailablePartitions(stream),
    moveProgress(stream),
    stream.problems?.map((problem) => problemNotice(withDashboardFix(problem))),
  ];
}

/** @param {Api.Stream} stream */
function unavailablePartitions({ name: stream, "unavailable-partitions": partitions = [] }) {
  return (
    partitions.length > 0 &&
    notice("bad", `The figures of ${stream} omit partitions without a leader: ${partitions.join(", ")}.`)
  );
}

/** @param {Api.Stream} stream */
function moveProgress({ name: stream, moves = [] }) {
  const left = plural(
    moves.reduce((sum, move) => sum + move["messages-left"], 0),
    "message",
  );
  return (
    moves.length > 0 && notice("warn", `Moving ${plural(moves.length, "partition")} of ${stream}: ${left} to copy.`)
  );
}

/** @param {Api.Stream} stream */
function partitionsTable({ offsets, messages, moves }) {
  /** @param {Api.Stream["offsets"][number]} each */
  const slot = ({ partition, slot }) => {
    const move = moves?.find((each) => each.partition === partition);
    return move ? `${move.from} → ${move.to}` : String(slot);
  };
  return table(offsets, (each) => each.partition, {
    Partition: (each) => String(each.partition),
    ...(offsets[0]?.leader && { Leader: (each) => each.leader }),
    ...(moves && { Slot: slot }),
    Messages: (each) => bar(each.messages, messages, number(each.messages)),
    Size: (each) => bytes(each.bytes),
    Offsets: ({ start, end }) => (end > start ? `${start}–${end - 1}` : NONE),
  });
}

/** @param {Api.Stream} stream */
function groupsTable({ subscriptions }) {
  if (!subscriptions.length) return empty("No groups yet", "Create a durable group, then start its workers.");
  const largest = Math.max(...subscriptions.map((each) => each.lag));
  return table(subscriptions, groupName, {
    Group: groupLink,
    Type: (each) => each.type,
    Backlog: (each) => bar(each.lag, largest, number(each.lag)),
    Workers: (each) => each.consumers.length,
  });
}
