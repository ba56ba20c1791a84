/** @import { Page } from "../lib/page.js" */
import { describeError, request } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { number, plural } from "../lib/format.js";
import { saveParams } from "../lib/url.js";
import { POSITION_HINT, field, form, input } from "./forms.js";
import { streamPath } from "./stream-actions.js";
import { recordsTable } from "./stream-browser.js";
import { bar, card, notice } from "./widgets.js";

/** A run ends at either bound; the user may then continue. */
const MAX_MATCHES = 100;
const MAX_SCANNED = 1_000_000;
const SCANNED_PER_REQUEST = 50_000;

const CRITERIA = {
  key: ["Key", "The stream's key"],
  topic: ["Topic", "A filter, such as site/+/7"],
  publisher: ["Publisher", "A client id"],
  from: ["From", "1h, or a time"],
  to: ["To", "Now"],
};

/** A card that finds stored messages in all partitions, newest first. */
export class StreamSearch {
  #status = h("div");
  #results = h("div");
  #run = new AbortController();
  /** @type {Record<string, string>} */
  #criteria = {};
  /** @type {Api.SearchResult} */
  #found = { messages: [], scanned: 0, remaining: 0, "next-cursor": null };
  #path;

  /** @param {string} stream @param {Page} page its parameters may hold a search */
  constructor(stream, page) {
    this.#path = `${streamPath(stream)}/search`;
    const fields = Object.entries(CRITERIA).map(([key, [label, placeholder]]) =>
      field(label, input(key, { placeholder, value: page.params[key] })),
    );
    const controls = form(
      {
        label: "Find",
        submit: async (values) => this.#start(values),
        actions: h("small", POSITION_HINT),
      },
      h("div.row.criteria", fields),
    );
    this.element = card("Find messages", controls, this.#status, this.#results);
    page.signal.addEventListener("abort", () => this.#run.abort());
    if (Object.keys(CRITERIA).some((key) => page.params[key])) this.#start(page.params);
  }

  /** Runs the search that is shown again, if there is one. */
  repeat() {
    if (Object.keys(this.#criteria).length) this.#start(this.#criteria);
  }

  /** @param {Record<string, string>} values */
  #start(values) {
    this.#criteria = Object.fromEntries(Object.keys(CRITERIA).map((key) => [key, values[key]?.trim() ?? ""]));
    this.#found = { messages: [], scanned: 0, remaining: 0, "next-cursor": null };
    saveParams(this.#criteria);
    this.#search();
  }

  async #search() {
    this.#run.abort();
    const { signal } = (this.#run = new AbortController());
    const [matches, scanned] = [this.#found.messages.length + MAX_MATCHES, this.#found.scanned + MAX_SCANNED];
    try {
      do {
        this.#draw(true);
        await this.#fetch(matches - this.#found.messages.length, signal);
      } while (this.#found["next-cursor"] && this.#found.messages.length < matches && this.#found.scanned < scanned);
      this.#draw(false);
    } catch (error) {
      if (!signal.aborted) patch(this.#status, h("div.padded", notice("bad", describeError(error))));
    }
  }

  /** @param {number} limit @param {AbortSignal} signal */
  async #fetch(limit, signal) {
    const { messages, scanned, "next-cursor": cursor } = this.#found;
    const query = { ...this.#criteria, order: "newest", limit, "max-scanned": SCANNED_PER_REQUEST, cursor };
    /** @type {Api.SearchResult} */
    const part = await request("GET", this.#path, { query, signal });
    signal.throwIfAborted();
    this.#found = { ...part, messages: [...messages, ...part.messages], scanned: scanned + part.scanned };
  }

  /** @param {boolean} running */
  #draw(running) {
    const { messages, scanned, remaining, "next-cursor": cursor } = this.#found;
    const finished = !running && !cursor && !this.#run.signal.aborted;
    const stop = () => {
      this.#run.abort();
      this.#draw(false);
    };
    const progress = finished ? "in all" : `in the newest ${number(scanned)} of ${number(scanned + remaining)}`;
    patch(
      this.#status,
      h(
        "div.pager",
        h("span", { role: "status" }, `Found ${plural(messages.length, "message")} ${progress}`),
        !finished && [
          bar(scanned, scanned + remaining, ""),
          h("button", { onclick: running ? stop : () => this.#search() }, running ? "Stop" : "Continue"),
        ],
      ),
    );
    patch(this.#results, messages.length > 0 && recordsTable(messages));
  }
}
