/** @import { Page } from "../lib/page.js" */
import { describeError, openLines } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { bytes, number, plural, timeOfDay, zone } from "../lib/format.js";
import { field, form, input } from "./forms.js";
import { preview, showMessage } from "./message.js";
import { table } from "./table.js";
import { badge, card, empty, name, notice } from "./widgets.js";

/** Each takes one of the six connections that a browser opens to a host. */
const MAX_SUBSCRIPTIONS = 3;
const MAX_ROWS = 100;
const DRAW_MILLIS = 250;

/** @typedef {{ stop: AbortController, received: number, skipped: number, ended?: string }} Subscription */

/** The subscribing half of the test client. Its subscriptions end when the user leaves the view. */
export class Subscriber {
  /** @type {Map<string, Subscription>} */
  #subscriptions = new Map();
  /** @type {(Api.LiveMessage & { key: number })[]} */
  #messages = [];
  #count = 0;
  #timer = 0;
  #list = h("div");
  #rows = h("div");
  #page;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    const filter = input("filter", { required: true, value: page.params.filter, placeholder: "sensors/#" });
    const controls = form(
      { label: "Subscribe", admin: true, submit: (values) => this.#subscribe(values.filter) },
      field("Topic filter", filter, "At QoS 0, until you leave this page. Groups keep their jobs."),
    );
    this.controls = card("Subscribe", controls, this.#list);
    this.messages = h(
      "section.card",
      { "aria-label": "Received messages" },
      h("div.toolbar", h("h2", "Received messages"), h("button", { onclick: () => this.#clear() }, "Clear")),
      this.#rows,
    );
    this.#draw();
  }

  /** @param {string} filter */
  async #subscribe(filter) {
    const running = [...this.#subscriptions].filter(([, each]) => !each.ended).map(([text]) => text);
    if (running.includes(filter)) throw new Error("You have subscribed to this filter already.");
    if (running.length >= MAX_SUBSCRIPTIONS) throw new Error(`Up to ${MAX_SUBSCRIPTIONS} filters: unsubscribe first.`);
    /** @type {Subscription} */
    const subscription = { stop: new AbortController(), received: 0, skipped: 0 };
    const signal = AbortSignal.any([subscription.stop.signal, this.#page.signal]);
    /** @type {AsyncIterable<Api.SubscriberEvent>} */
    const events = await openLines("/subscribe", { filter }, signal);
    this.#subscriptions.set(filter, subscription);
    this.#draw();
    this.#read(events, subscription);
  }

  /** @param {AsyncIterable<Api.SubscriberEvent>} events @param {Subscription} subscription */
  async #read(events, subscription) {
    try {
      for await (const event of events) {
        if (event.type === "message") this.#add(event, subscription);
        else if (event.type === "skipped") subscription.skipped += event.messages;
        else if (event.type === "ended") subscription.ended = event.reason;
        this.#timer ||= setTimeout(() => this.#draw(), DRAW_MILLIS);
      }
    } catch (error) {
      subscription.ended ??= describeError(error);
    }
    subscription.ended ??= "the connection was closed";
    this.#draw();
  }

  /** @param {Api.LiveMessage} message @param {Subscription} subscription */
  #add(message, subscription) {
    subscription.received++;
    this.#messages.unshift({ ...message, key: this.#count++ });
    this.#messages.splice(MAX_ROWS);
  }

  /** @param {string} filter */
  #unsubscribe(filter) {
    this.#subscriptions.get(filter)?.stop.abort();
    this.#subscriptions.delete(filter);
    this.#draw();
  }

  #clear() {
    this.#messages = [];
    this.#draw();
  }

  #draw() {
    clearTimeout(this.#timer);
    this.#timer = 0;
    patch(this.#list, this.#subscriptions.size > 0 && this.#subscriptionsTable());
    patch(
      this.#rows,
      this.#messages.length
        ? messagesTable(this.#messages)
        : empty("No messages", "Subscribe to see what is published on any node, newest first."),
      this.#messages.length >= MAX_ROWS && h("div.pager", h("span.muted", `The latest ${number(MAX_ROWS)}`)),
    );
  }

  #subscriptionsTable() {
    return table([...this.#subscriptions], ([filter]) => filter, {
      Filter: ([filter, { ended, skipped }]) => [
        name(filter),
        skipped > 0 && notice("warn", `${plural(skipped, "message")} came too fast to be shown.`),
        ended && notice("bad", `Ended: ${ended}`),
      ],
      Received: ([, { received }]) => received,
      "": ([filter, { ended }]) =>
        h("button", { onclick: () => this.#unsubscribe(filter) }, ended ? "Remove" : "Unsubscribe"),
    });
  }
}

/** @param {(Api.LiveMessage & { key: number })[]} messages */
function messagesTable(messages) {
  return table(messages, (message) => message.key, {
    Time: ({ time }) => `${timeOfDay(Date.parse(time))} ${zone(Date.parse(time))}`,
    Topic: (message) =>
      h(
        "span.tags",
        h("button.link", { onclick: () => showMessage(message, [["QoS", String(message.qos)]]) }, name(message.topic)),
        message.retained && badge("retained"),
      ),
    Payload: (message) => preview(message.payload),
    Size: (message) => bytes(message.bytes),
  });
}
