/** @import { Child } from "../lib/dom.js" */
/** @import { Get, Page } from "../lib/page.js" */
/** @import { Query } from "../lib/url.js" */
import { h, patch } from "../lib/dom.js";
import { number } from "../lib/format.js";
import { saveParams } from "../lib/url.js";
import { input } from "./forms.js";
import { empty } from "./widgets.js";

const PAGE_SIZE = 50;
const DEBOUNCE_MILLIS = 200;
/** How long a search goes on to fill its page, and to find anything at all. */
const FILL_MILLIS = 500;
const FIND_MILLIS = 5000;

/**
 * Loads a page of a list that the broker searches in steps, each of which may find few items or none.
 * @template {{ items: unknown[], "next-cursor": string | null }} L
 * @param {Get} get @param {string} path @param {Query & { limit: number }} query
 * @returns {Promise<L>}
 */
export async function fillPage(get, path, query) {
  const start = performance.now();
  /** @type {L} */
  let list = await get(path, query);
  const inTime = () => performance.now() - start < (list.items.length ? FILL_MILLIS : FIND_MILLIS);
  while (list["next-cursor"] && list.items.length < query.limit && inTime()) {
    /** @type {L} */
    const more = await get(path, { ...query, cursor: list["next-cursor"], limit: query.limit - list.items.length });
    list = { ...more, items: [...list.items, ...more.items] };
  }
  return list;
}

/** The footer that turns the pages of a list by the broker's cursors. */
export class Pager {
  element = h("div.pager");
  /** @type {string[]} */
  #cursors = [];
  #size;
  #reload;

  /** @param {number} size @param {() => void} reload */
  constructor(size, reload) {
    this.#size = size;
    this.#reload = reload;
  }

  get query() {
    return { limit: this.#size, cursor: this.#cursors.at(-1) };
  }

  rewind() {
    this.#cursors = [];
  }

  /**
   * False if the page has become empty, and the previous one is being loaded instead.
   * @param {{ items: unknown[], total?: number, "next-cursor": string | null }} list
   */
  show({ items, total, "next-cursor": next }) {
    const cursors = this.#cursors;
    if (!items.length && !next && cursors.length) {
      this.#turnTo(cursors.slice(0, -1));
      return false;
    }
    const offset = cursors.length * this.#size;
    patch(
      this.element,
      (next || offset > 0) && [
        total !== undefined &&
          h("span.muted", `${number(offset + 1)}–${number(offset + items.length)} of ${number(total)}`),
        this.#button("Previous", offset ? cursors.slice(0, -1) : null),
        this.#button("Next", next ? [...cursors, next] : null),
      ],
    );
    return true;
  }

  /** @param {string} label @param {string[] | null} cursors */
  #button(label, cursors) {
    // Not `disabled`, which would drop the focus on reaching the last page.
    return h("button", { "aria-disabled": String(!cursors), onclick: () => cursors && this.#turnTo(cursors) }, label);
  }

  /** @param {string[]} cursors */
  #turnTo(cursors) {
    this.#cursors = cursors;
    this.#reload();
  }
}

/** A card with search and cursor paging, both done by the broker. */
export class PagedList {
  /** For buttons beside the filters. */
  actions = h("div.actions");
  #body = h("div");
  #timer = 0;
  #page;
  #pager;
  #controls;

  /**
   * @param {Page} page
   * @param {{ title: string, searchLabel?: string, size?: number }} options
   * @param {(HTMLInputElement | HTMLSelectElement)[]} filters named after their query parameters
   */
  constructor(page, { title, searchLabel: label = `Search ${title.toLowerCase()}`, size = PAGE_SIZE }, ...filters) {
    this.#page = page;
    this.#pager = new Pager(size, page.refresh);
    this.#controls = [input("search", { type: "search", placeholder: label, "aria-label": label }), ...filters];
    for (const control of this.#controls) control.value = page.params[control.name] ?? control.value;
    const toolbar = h(
      "div.toolbar",
      { oninput: () => this.#filterChanged() },
      h("h2", title),
      this.#controls,
      this.actions,
    );
    this.element = h("section.card", { "aria-label": title }, toolbar, this.#body, this.#pager.element);
  }

  get search() {
    return this.#filters().search;
  }

  get query() {
    return { ...this.#filters(), search: this.search, ...this.#pager.query };
  }

  rewind() {
    this.#pager.rewind();
  }

  /**
   * @template T
   * @param {{ items: T[], total?: number, "next-cursor": string | null }} list
   * @param {(items: T[]) => Child} render
   * @param {Child} whenEmpty shown if there are no items although nothing is filtered out
   */
  show(list, render, whenEmpty) {
    if (!this.#pager.show(list)) return;
    const filtered = this.#controls.some((control) => control.name !== "sort" && control.value);
    let nothing = filtered ? empty("No matches", "Shorten the search or clear the filters.") : whenEmpty;
    if (list["next-cursor"]) nothing = empty("No matches so far", "Next continues the search.");
    patch(this.#body, list.items.length ? render(list.items) : nothing);
  }

  #filters() {
    return Object.fromEntries(this.#controls.map((control) => [control.name, control.value.trim()]));
  }

  #filterChanged() {
    this.#pager.rewind();
    saveParams(this.#filters());
    clearTimeout(this.#timer);
    this.#timer = setTimeout(this.#page.refresh, DEBOUNCE_MILLIS);
  }
}
