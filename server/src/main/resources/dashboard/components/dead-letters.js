/** @import { Get, Page } from "../lib/page.js" */
import { ApiError } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { NONE, dateTime, number, plural } from "../lib/format.js";
import { groupId } from "../lib/topics.js";
import { actionButton, change } from "./dialogs.js";
import { preview, showMessage } from "./message.js";
import { Pager } from "./paged-list.js";
import { table } from "./table.js";
import { badge, empty, name, notice } from "./widgets.js";

const PAGE_SIZE = 20;
/** Listing reads the disk, so it is repeated less often than the group's figures. */
const RELOAD_MILLIS = 10_000;

const DECISIONS = {
  Redrive: { count: "redriven", done: "Redrove", effect: "The group's workers get them again." },
  Discard: { count: "discarded", done: "Discarded", effect: "They will not be delivered. This cannot be undone." },
};

/** A card with the dead letters of a group that await a decision. */
export class DeadLetters {
  #toolbar = h("div.toolbar", h("h2", "Dead letters"));
  #body = h("div");
  #pager = new Pager(PAGE_SIZE, () => this.#reload());
  /** @type {Set<string>} */
  #selected = new Set();
  #loaded = { time: -Infinity, state: "" };
  #page;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    this.element = h("section.card", { "aria-label": "Dead letters" }, this.#toolbar, this.#body, this.#pager.element);
  }

  /** @param {Api.Group} group @param {Get} get */
  async update(group, get) {
    const state = JSON.stringify(group["dead-letters"]);
    if (state === this.#loaded.state && performance.now() - this.#loaded.time < RELOAD_MILLIS) return;
    try {
      /** @type {Api.List<Api.DeadLetter>} */
      const list = group["dead-letters"].waiting
        ? await get("/group/dead-letters", { ...groupId(group), ...this.#pager.query })
        : { items: [], total: 0, "next-cursor": null };
      if (!this.#pager.show(list)) return;
      this.#draw(group, list);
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

  /** @param {Api.Group} group @param {Api.List<Api.DeadLetter>} list */
  #draw(group, list) {
    const ids = list.items.map((letter) => letter.id).filter((id) => this.#selected.has(id));
    const kept = group["dead-letters"].kept ?? group["dead-letters"].stream !== null;
    this.#selected = new Set(ids);
    patch(
      this.#toolbar,
      h("h2", "Dead letters"),
      !kept && this.#keepButton(group),
      ids.length > 0 && this.#buttons(group, " selected", ids.length, ids),
      list.total > 0 && !ids.length && this.#buttons(group, " all", list.total),
    );
    const none = kept
      ? empty("No dead letters", "Jobs that run out of attempts wait here for a decision.")
      : empty("Dead letters are not kept", "Keep them in a stream, to redrive or discard them here.");
    patch(this.#body, list.items.length ? this.#table(group, list) : none);
  }

  /** @param {Api.Group} group @param {Api.List<Api.DeadLetter>} list */
  #table(group, list) {
    /** @param {Api.DeadLetter} letter */
    const checkbox = ({ id }) => {
      const onclick = () => {
        if (!this.#selected.delete(id)) this.#selected.add(id);
        this.#draw(group, list);
      };
      return h("input", { type: "checkbox", "aria-label": `Select ${id}`, checked: this.#selected.has(id), onclick });
    };
    return table(list.items, (letter) => letter.id, {
      Topic: (letter) => [
        h("span.check", checkbox(letter), h("button.link", { onclick: () => open(letter) }, name(letter.topic))),
        h("small", dateTime(letter.time)),
      ],
      Reason: (letter) => [badge(letter.reason, "warn"), h("small", letter.detail)],
      Worker: (letter) => name(letter.consumer || NONE),
      Attempts: (letter) => letter.attempts,
      Payload: (letter) => preview(letter.payload),
      Action: (letter) => h("span.tags", this.#buttons(group, "", 1, [letter.id])),
    });
  }

  /** @param {Api.Group} group @param {string} suffix @param {number} count @param {string[]} [ids] absent for all */
  #buttons(group, suffix, count, ids) {
    return Object.entries(DECISIONS).map(([verb, decision]) =>
      actionButton({
        label: verb + suffix,
        destructive: verb === "Discard",
        question: () => `${verb} ${plural(count, "dead letter")}? ${decision.effect}`,
        run: async (_values, outcome) => {
          const path = `/group/dead-letters/${verb.toLowerCase()}`;
          let [handled, batch] = [0, 0];
          // Bounded by the confirmed count: a letter that fails again comes back.
          do {
            const body = ids ? { ids } : { all: true, limit: Math.min(count - handled, 1000) };
            /** @type {Api.Counts} */
            const answer = await change("POST", path, { query: groupId(group), body });
            handled += batch = answer[decision.count];
            patch(outcome, notice("info", `${number(handled)} of ${number(count)}`));
          } while (!ids && batch > 0 && handled < count && outcome.isConnected);
          this.#reload();
          return `${decision.done} ${plural(handled, "dead letter")}.`;
        },
      }),
    );
  }

  /** @param {Api.Group} group */
  #keepButton(group) {
    return actionButton({
      label: "Keep dead letters",
      question: () => "Create a stream for this group's dead letters, and set a dead-letter topic if it has none?",
      run: async () => {
        await change("POST", "/group/dead-letters/store", { query: groupId(group), body: {} });
        this.#reload();
        return "Dead letters are kept from now on.";
      },
    });
  }
}

/** @param {Api.DeadLetter} letter */
function open(letter) {
  const { origin } = letter;
  showMessage(letter, [
    ["Given up", dateTime(letter.time)],
    ["Reason", [letter.reason, h("small", letter.detail)]],
    ["Attempts", letter.attempts],
    ["Last worker", name(letter.consumer || NONE)],
    ["Publisher", name(letter.publisher || NONE)],
    ["Key", name(letter.key || NONE)],
    ["Origin", origin ? `stream ${origin.stream}, partition ${origin.partition}, offset ${origin.offset}` : NONE],
  ]);
}
