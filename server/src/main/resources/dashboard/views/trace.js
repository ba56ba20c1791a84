/** @import { Page } from "../lib/page.js" */
import { actionButton, change } from "../components/dialogs.js";
import { input, select } from "../components/forms.js";
import { preview } from "../components/message.js";
import { table } from "../components/table.js";
import { badge, breakable, empty, heading, link, name } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { number, plural, timeOfDay, truncate, zone } from "../lib/format.js";
import { navigate } from "../lib/url.js";
import { traceState, traceSubject } from "./traces.js";

const ROWS = 200;

/** @type {Record<string, import("../components/widgets.js").Tone>} */
const TONES = {
  publish: "info",
  delay: "info",
  release: "info",
  cancel: "warn",
  send: "info",
  ack: "good",
  return: "warn",
  exclude: "warn",
  disconnect: "warn",
  dead_letter: "bad",
  drop: "bad",
  refuse: "bad",
};

/** @param {Page} page */
export function traceView(page) {
  const path = `/traces/${encodeURIComponent(page.params.id ?? "")}`;
  const top = h("div");
  const timeline = new Timeline();
  let cursor = "";
  page.poll(1000, async (get) => {
    for (let more = true; more;) {
      /** @type {Api.TracePage} */
      const trace = await get(path, { cursor, limit: 1000 });
      cursor = trace["next-cursor"];
      more = trace.more && trace.events.length > 0;
      timeline.add(trace.events);
      patch(
        top,
        heading(
          "Trace",
          h("span.tags", traceSubject(trace), traceState(trace), plural(trace.recorded, "event")),
          h("button", { onclick: () => download(trace.id, timeline.events) }, "Download JSON lines"),
          trace.state === "running" ? stopButton(path, page) : deleteButton(path),
        ),
      );
    }
  });
  return [top, timeline.element];
}

/** The events of a trace, oldest first, with filters. */
class Timeline {
  /** @type {Api.TraceEvent[]} */
  events = [];
  #limit = ROWS;
  #body = h("div.timeline");
  #search = input("search", { type: "search", placeholder: "Search events", "aria-label": "Search events" });
  #kind = select("show", { "": "All events", copy: "Second copies", drop: "Drops", refuse: "Refusals" });
  element = h(
    "section.card",
    h("div.toolbar", { oninput: () => this.#draw(ROWS) }, h("h2", "Timeline"), this.#search, this.#kind),
    this.#body,
  );

  /** @param {Api.TraceEvent[]} events */
  add(events) {
    if (!events.length && this.#body.hasChildNodes()) return;
    this.events.push(...events);
    this.#draw(this.#limit);
  }

  /** @param {number} limit */
  #draw(limit) {
    this.#limit = limit;
    const matching = this.#matching();
    const advice = this.events.length
      ? "Shorten the search or show all events."
      : "Publish a matching message while the trace is recording.";
    patch(
      this.#body,
      matching.length ? this.#table(matching.slice(0, limit)) : empty("No events", advice),
      matching.length > limit &&
        h(
          "div.pager",
          h("span.muted", `The first ${number(limit)} of ${number(matching.length)}`),
          h("button", { onclick: () => this.#draw(limit + ROWS) }, "Show more"),
        ),
    );
  }

  #matching() {
    const kind = this.#kind.value;
    const search = this.#search.value.trim();
    const events = this.events.filter((event) => !kind || (kind === "copy" ? event.copy : event.type === kind));
    // A message id must not also match the longer ids that contain it.
    const ofMessage = events.filter((event) => event.message === search);
    if (ofMessage.length) return ofMessage;
    return events.filter((event) => Object.values(event).join(" ").toLowerCase().includes(search.toLowerCase()));
  }

  /** @param {string} message */
  #follow(message) {
    this.#search.value = message;
    this.#kind.value = "";
    this.#draw(ROWS);
  }

  /** @param {Api.TraceEvent[]} events */
  #table(events) {
    return table(events, (event) => `${event.time} ${event.message} ${event.type}`, {
      Time: ({ time }) => `${timeOfDay(time)}.${String(time % 1000).padStart(3, "0")} ${zone(time)}`,
      Node: (event) => event.node,
      Message: ({ message }) =>
        message &&
        h("button.link", { title: "Show only this message", onclick: () => this.#follow(message) }, name(message)),
      Event: (event) => (event.copy ? badge(event.copy, "warn") : badge(event.type, TONES[event.type])),
      Details: eventDetails,
    });
  }
}

/** @param {Api.TraceEvent} event */
function eventDetails({ copy, text, topic, client, payload, "payload-base64": binary }) {
  return h(
    "span",
    h("bdi", breakable(truncate(text, 600))),
    (payload || binary) && h("div", preview(payload)),
    copy && topic && [" ", link("Explain", "explain", { topic, client })],
  );
}

/** @param {string} id @param {Api.TraceEvent[]} events */
function download(id, events) {
  const href = URL.createObjectURL(
    new Blob(
      events.map((event) => `${JSON.stringify(event)}\n`),
      { type: "application/jsonl" },
    ),
  );
  h("a", { href, download: `trace-${id}.jsonl` }).click();
  URL.revokeObjectURL(href);
}

/** @param {string} path @param {Page} page */
function stopButton(path, page) {
  return actionButton({
    label: "Stop",
    question: () => "Stop recording? The events stay readable.",
    run: () =>
      change("POST", `${path}/stop`)
        .then(page.refresh)
        .then(() => "Trace stopped."),
  });
}

/** @param {string} path */
function deleteButton(path) {
  return actionButton({
    label: "Delete",
    destructive: true,
    question: () => "Delete this trace and its events?",
    async run() {
      await change("DELETE", path);
      navigate("traces");
      return "Trace deleted.";
    },
  });
}
