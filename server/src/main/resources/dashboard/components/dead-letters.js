/** @import { Get, Page } from "../lib/page.js" */
/** @import { Query } from "../lib/url.js" */
import { ApiError } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { NONE, dateTime, number, plural } from "../lib/format.js";
import { actionButton, change } from "./dialogs.js";
import { preview, showMessage } from "./message.js";
import { Pager } from "./paged-list.js";
import { table } from "./table.js";
import { badge, empty, name, notice } from "./widgets.js";

const PAGE_SIZE = 20;
/** Listing reads the disk, so it is repeated less often than the group's figures. */
const RELOAD_MILLIS = 10_000;

const DECISIONS = {
  Redrive: { count: "redriven", done: "Redrove", effect: "They are delivered again." },
  Discard: { count: "discarded", done: "Discarded", effect: "They will not be delivered. This cannot be undone." },
};

/**
 * Whose dead letters a card shows.
 * @typedef {{ path: string, query: Query, waiting: number | null, kept: boolean }} Source
 */

/** A card with the dead letters of a group or a bridge that await a decision. */
export class DeadLetters {
  #toolbar = h("div.toolbar", h("h2", "Dead letters"));
  #body = h("div");
  #pager = new Pager(PAGE_SIZE, () => this.#reload());
  /** @type {Set<string>} */
  #selected = new Set();
  #loaded = { time: -Infinity, state: "" };
  #page;
  #words;

  /** @param {Page} page @param {{ failedAt: string, none: string }} words a column's heading, and the empty text */
  constructor(page, words) {
    this.#words = words;
    this.#page = page;
    this.element = h("section.card", { "aria-label": "Dead letters" }, this.#toolbar, this.#body, this.#pager.element);
  }

  /** @param {Source} source @param {Get} get */
  async update(source, get) {
    const state = JSON.stringify(source);
    if (state === this.#loaded.state && performance.now() - this.#loaded.time < RELOAD_MILLIS) return;
    try {
      /** @type {Api.List<Api.DeadLetter>} */
      const list = source.waiting
        ? await get(source.path, { ...source.query, ...this.#pager.query })
        : { items: [], total: 0, "next-cursor": null };
      if (!this.#pager.show(list)) return;
      this.#draw(source, list);
      this.#loaded = { time: performance.now(), state };
    } catch (error) {
      if (!(error instanceof ApiError) || !error.status) throw error;
      patch(this.#body, h("div.padded", notice("bad", error.message)));
    }
  }

  #reload() {
    this.#loaded.time = -Infinity;
    this.#page.refresh();
  }

  /** @param {Source} source @param {Api.List<Api.DeadLetter>} list */
  #draw(source, list) {
    const ids = list.items.map((letter) => letter.id).filter((id) => this.#selected.has(id));
    const { kept } = source;
    this.#selected = new Set(ids);
    patch(
      this.#toolbar,
      h("h2", "Dead letters"),
      !kept && this.#keepButton(source),
      ids.length > 0 && this.#buttons(source, " selected", ids.length, ids),
      list.total > 0 && !ids.length && this.#buttons(source, " all", list.total),
    );
    const none = kept
      ? empty("No dead letters", this.#words.none)
      : empty("Dead letters are not kept", "Keep them in a stream, to redrive or discard them here.");
    patch(this.#body, list.items.length ? this.#table(source, list) : none);
  }

  /** @param {Source} source @param {Api.List<Api.DeadLetter>} list */
  #table(source, list) {
    /** @param {Api.DeadLetter} letter */
    const checkbox = ({ id }) => {
      const onclick = () => {
        if (!this.#selected.delete(id)) this.#selected.add(id);
        this.#draw(source, list);
      };
      return h("input", { type: "checkbox", "aria-label": `Select ${id}`, checked: this.#selected.has(id), onclick });
    };
    return table(list.items, (letter) => letter.id, {
      Topic: (letter) => [
        h(
          "span.check",
          checkbox(letter),
          h("button.link", { onclick: () => open(letter, this.#words.failedAt) }, name(letter.topic)),
        ),
        h("small", dateTime(letter.time)),
      ],
      Reason: (letter) => [badge(letter.reason, "warn"), h("small", letter.detail)],
      [this.#words.failedAt]: (letter) => name(letter.consumer || NONE),
      Attempts: (letter) => letter.attempts,
      Payload: (letter) => preview(letter.payload),
      Action: (letter) => h("span.tags", this.#buttons(source, "", 1, [letter.id])),
    });
  }

  /** @param {Source} source @param {string} suffix @param {number} count @param {string[]} [ids] absent for all */
  #buttons(source, suffix, count, ids) {
    return Object.entries(DECISIONS).map(([verb, decision]) =>
      actionButton({
        label: verb + suffix,
        destructive: verb === "Discard",
        question: () => `${verb} ${plural(count, "dead letter")}? ${decision.effect}`,
        run: async (_values, outcome) => {
          const path = `${source.path}/${verb.toLowerCase()}`;
          let [handled, batch] = [0, 0];
          // Bounded by the confirmed count: a letter that fails again comes back.
          do {
            const body = ids ? { ids } : { all: true, limit: Math.min(count - handled, 1000) };
            /** @type {Api.Counts} */
            const answer = await change("POST", path, { query: source.query, body });
            handled += batch = answer[decision.count];
            patch(outcome, notice("info", `${number(handled)} of ${number(count)}`));
          } while (!ids && batch > 0 && handled < count && outcome.isConnected);
          this.#reload();
          return `${decision.done} ${plural(handled, "dead letter")}.`;
        },
      }),
    );
  }

  /** @param {Source} source */
  #keepButton(source) {
    return actionButton({
      label: "Keep dead letters",
      question: () => "Create a stream for this group's dead letters, and set a dead-letter topic if it has none?",
      run: async () => {
        await change("POST", `${source.path}/store`, { query: source.query, body: {} });
        this.#reload();
        return "Dead letters are kept from now on.";
      },
    });
  }
}

/** @param {Api.DeadLetter} letter @param {string} failedAt */
function open(letter, failedAt) {
  const { origin } = letter;
  showMessage(letter, [
    ["Given up", dateTime(letter.time)],
    ["Reason", [letter.reason, h("small", letter.detail)]],
    ["Attempts", letter.attempts],
    [failedAt, name(letter.consumer || NONE)],
    ["Publisher", name(letter.publisher || NONE)],
    ["Key", name(letter.key || NONE)],
    ["Origin", origin ? `stream ${origin.stream}, partition ${origin.partition}, offset ${origin.offset}` : NONE],
  ]);
}
