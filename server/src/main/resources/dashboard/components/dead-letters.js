/** @import { Child } from "../lib/dom.js" */
/** @import { Get, Page } from "../lib/page.js" */
/** @import { Query } from "../lib/url.js" */
import { ApiError } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { NONE, dateTime, number, plural } from "../lib/format.js";
import { saveParams } from "../lib/url.js";
import { attemptsTable, errorText } from "./attempts.js";
import { actionButton, change } from "./dialogs.js";
import { preview, showMessage } from "./message.js";
import { PagedList, fillPage } from "./paged-list.js";
import { table } from "./table.js";
import { card, empty, name, notice, shortName } from "./widgets.js";

/** Listing reads the disk, so it is repeated less often than the group's figures. */
const RELOAD_MILLIS = 10_000;
const MAX_ERRORS = 10;

const DECISIONS = {
  Redrive: { count: "redriven", done: "Redrove", effect: "They are delivered again." },
  Discard: { count: "discarded", done: "Discarded", effect: "They will not be delivered. This cannot be undone." },
};

/**
 * Whose dead letters are shown.
 * @typedef {{ path: string, query: Query, waiting: number | null, kept: boolean }} Source
 */

/** The dead letters of a group or a bridge that await a decision: by error, and one by one, newest first. */
export class DeadLetters {
  #errors = h("div.stack");
  #list;
  /** @type {Set<string>} */
  #selected = new Set();
  /** The one error that the list is narrowed to, if any. */
  #error;
  #loaded = { time: -Infinity, state: "" };
  #page;
  #words;

  /** @param {Page} page @param {{ failedAt: string, none: string }} words a column's heading, and the empty text */
  constructor(page, words) {
    this.#words = words;
    this.#page = page;
    this.#error = page.params.error ?? "";
    this.#list = new PagedList(page, { title: "Dead letters", size: 20 });
    this.element = h("div.stack", this.#errors, this.#list.element);
  }

  /** @param {Source} source @param {Get} get */
  async update(source, get) {
    const query = { ...source.query, ...this.#list.query, error: this.#error };
    const state = JSON.stringify([source, query]);
    if (state === this.#loaded.state && performance.now() - this.#loaded.time < RELOAD_MILLIS) return;
    /** @type {[Api.List<Api.DeadLetter>, Api.DeadLetterErrors | ApiError | null]} */
    const [list, errors] = source.waiting
      ? await Promise.all([load(get, source.path, query), get(`${source.path}/errors`, source.query).catch(refusal)])
      : [{ items: [], total: 0, "next-cursor": null }, null];
    patch(
      this.#errors,
      errors instanceof ApiError ? notice("warn", errors.message) : errors && this.#errorsCard(source, errors),
      this.#error && this.#narrowedNotice(),
    );
    this.#draw(source, list);
    this.#loaded = { time: performance.now(), state };
  }

  #reload() {
    this.#loaded.time = -Infinity;
    this.#page.refresh();
  }

  /** @param {string} error empty for all */
  #narrowTo(error) {
    this.#error = error;
    saveParams({ error });
    this.#list.rewind();
    this.#reload();
  }

  #narrowedNotice() {
    const all = h("button.link", { onclick: () => this.#narrowTo("") }, "Show all errors");
    return notice("info", "Only the dead letters of ", errorText(this.#error, 160), " are listed. ", all);
  }

  /** @param {Source} source @param {Api.DeadLetterErrors} errors */
  #errorsCard(source, { items, total, complete }) {
    const shown = items.slice(0, MAX_ERRORS);
    const others = shown.reduce((left, each) => left - each.count, total);
    return card(
      "By error",
      table(shown, (each) => each.error, {
        Error: ({ error, example, count }) => [
          h("button.link", { onclick: () => this.#narrowTo(error) }, errorText(example || error, 240)),
          count > 1 && example && example !== error && h("small", "and the same with other numbers"),
        ],
        Count: (each) => each.count,
        Latest: (each) => [dateTime(each.last), each.count > 1 && h("small", `first ${dateTime(each.first)}`)],
        Action: ({ error, count }) => h("span.tags", this.#buttons(source, " these", count, { error })),
      }),
      others > 0 && h("div.pager", h("span.muted", `${plural(others, "dead letter")} with other errors`)),
      !complete && h("div.pager", h("span.muted", "The broker is still counting.")),
    );
  }

  /** @param {Source} source @param {Api.List<Api.DeadLetter>} list */
  #draw(source, list) {
    const listed = list.items.map((letter) => letter.id);
    const ids = listed.filter((id) => this.#selected.has(id));
    const narrowed = Boolean(this.#error || this.#list.search);
    this.#selected = new Set(ids);
    /** @type {Child} */
    let buttons = list.total > 0 && this.#buttons(source, " all", list.total, {});
    // "All" would reach beyond what the user sees.
    if (narrowed) buttons = listed.length > 0 && this.#buttons(source, " listed", listed.length, { ids: listed });
    if (ids.length) buttons = this.#buttons(source, " selected", ids.length, { ids });
    patch(this.#list.actions, !source.kept && this.#keepButton(source), buttons);
    const none = source.kept
      ? empty(this.#error ? "No dead letters with this error" : "No dead letters", this.#words.none)
      : empty("Dead letters are not kept", "Keep them in a stream, to redrive or discard them here.");
    this.#list.show({ ...list, total: narrowed ? undefined : list.total }, () => this.#table(source, list), none);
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
          h("button.link", { onclick: () => open(letter, this.#words.failedAt) }, shortName(letter.topic)),
        ),
        h("small", dateTime(letter.time)),
      ],
      Error: (letter) => [letter.detail && errorText(letter.detail, 160), h("small", reason(letter))],
      [this.#words.failedAt]: (letter) => name(letter.consumer || NONE),
      Attempts: (letter) => letter.attempts,
      Payload: (letter) => preview(letter.payload),
      Action: (letter) => h("span.tags", this.#buttons(source, "", 1, { ids: [letter.id] })),
    });
  }

  /**
   * @param {Source} source @param {string} suffix @param {number} count
   * @param {{ ids?: string[], error?: string }} selection without ids, all letters or all with that error
   */
  #buttons(source, suffix, count, { ids, error }) {
    return Object.entries(DECISIONS).map(([verb, decision]) =>
      actionButton({
        label: verb + suffix,
        destructive: verb === "Discard",
        question: () => [
          `${verb} ${plural(count, "dead letter")}`,
          error !== undefined && [" with the error ", errorText(error, 240)],
          `? ${decision.effect}`,
        ],
        run: async (_values, outcome) => {
          const path = `${source.path}/${verb.toLowerCase()}`;
          let handled = 0;
          let batch;
          // Bounded by the confirmed count: a letter that fails again comes back.
          do {
            const body = ids ? { ids } : { all: true, error, limit: Math.min(count - handled, 1000) };
            /** @type {Api.Counts} */
            const answer = await change("POST", path, { query: source.query, body });
            handled += batch = answer[decision.count];
            patch(outcome, notice("info", `${number(handled)} of ${number(count)}`));
          } while (!ids && batch > 0 && handled < count && outcome.isConnected);
          this.#reload();
          if (!handled) throw new Error(`Nothing was ${decision.count}: somebody else has decided meanwhile.`);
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

/**
 * A cluster that is being upgraded refuses the newest-first order, and lists oldest first.
 * @param {Get} get @param {string} path @param {Query & { limit: number }} query
 * @returns {Promise<Api.List<Api.DeadLetter>>}
 */
async function load(get, path, query) {
  try {
    return await fillPage(get, path, { ...query, order: "newest" });
  } catch (error) {
    if (error instanceof ApiError && error.status === 409) return fillPage(get, path, query);
    throw error;
  }
}

/** @param {unknown} error */
function refusal(error) {
  if (error instanceof ApiError && error.status) return error;
  throw error;
}

/** @param {Api.DeadLetter} letter */
function reason(letter) {
  return letter.reason.replaceAll("_", " ");
}

/** @param {Api.DeadLetter} letter @param {string} failedAt */
function open(letter, failedAt) {
  const { origin } = letter;
  showMessage(
    letter,
    [
      ["Job id", name(letter["job-id"] ?? NONE)],
      ["Given up", dateTime(letter.time)],
      ["Reason", [reason(letter), letter.detail && h("small", errorText(letter.detail))]],
      ["Attempts", letter.attempts],
      [failedAt, name(letter.consumer || NONE)],
      ["Publisher", name(letter.publisher || NONE)],
      ["Key", name(letter.key || NONE)],
      ["Origin", origin ? `stream ${origin.stream}, partition ${origin.partition}, offset ${origin.offset}` : NONE],
    ],
    attemptsTable(letter.history),
  );
}
