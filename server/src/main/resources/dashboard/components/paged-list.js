/** @import { Child } from "../lib/dom.js" */
/** @import { Page } from "../lib/page.js" */
import { h, patch } from "../lib/dom.js";
import { number } from "../lib/format.js";
import { saveParams } from "../lib/url.js";
import { input } from "./forms.js";
import { empty } from "./widgets.js";

const PAGE_SIZE = 50;
const DEBOUNCE_MILLIS = 200;

/** A card with search and cursor paging, both done by the broker. */
export class PagedList {
  /** @type {string[]} */
  #cursors = [];
  #body = h("div");
  #footer = h("div.pager");
  #timer = 0;
  #page;
  #controls;

  /**
   * @param {Page} page
   * @param {string} title
   * @param {(HTMLInputElement | HTMLSelectElement)[]} filters named after their query parameters
   */
  constructor(page, title, ...filters) {
    const label = `Search ${title.toLowerCase()}`;
    this.#page = page;
    this.#controls = [input("search", { type: "search", placeholder: label, "aria-label": label }), ...filters];
    for (const control of this.#controls) control.value = page.params[control.name] ?? control.value;
    const toolbar = h("div.toolbar", { oninput: () => this.#filterChanged() }, h("h2", title), this.#controls);
    this.element = h("section.card", { "aria-label": title }, toolbar, this.#body, this.#footer);
  }

  get search() {
    return this.#filters().search;
  }

  get query() {
    return { ...this.#filters(), limit: PAGE_SIZE, cursor: this.#cursors.at(-1) };
  }

  /**
   * @template T
   * @param {Api.List<T>} list
   * @param {(items: T[]) => Child} render
   * @param {Child} whenEmpty shown if there are no items although nothing is filtered out
   */
  show({ items, total, "next-cursor": next }, render, whenEmpty) {
    const cursors = this.#cursors;
    if (!items.length && cursors.length) return this.#turnTo(cursors.slice(0, -1));
    const filtered = this.#controls.some((control) => control.name !== "sort" && control.value);
    const nothing = filtered ? empty("No matches", "Shorten the search or clear the filters.") : whenEmpty;
    patch(this.#body, items.length ? render(items) : nothing);
    const offset = cursors.length * PAGE_SIZE;
    patch(
      this.#footer,
      (next || offset > 0) && [
        h("span.muted", `${number(offset + 1)}–${number(offset + items.length)} of ${number(total)}`),
        this.#pageButton("Previous", offset ? cursors.slice(0, -1) : null),
        this.#pageButton("Next", next ? [...cursors, next] : null),
      ],
    );
  }

  /** @param {string} label @param {string[] | null} cursors */
  #pageButton(label, cursors) {
    // Not `disabled`, which would drop the focus on reaching the last page.
    return h("button", { "aria-disabled": String(!cursors), onclick: () => cursors && this.#turnTo(cursors) }, label);
  }

  /** @param {string[]} cursors */
  #turnTo(cursors) {
    this.#cursors = cursors;
    this.#page.refresh();
  }

  #filters() {
    return Object.fromEntries(this.#controls.map((control) => [control.name, control.value.trim()]));
  }

  #filterChanged() {
    this.#cursors = [];
    saveParams(this.#filters());
    clearTimeout(this.#timer);
    this.#timer = setTimeout(this.#page.refresh, DEBOUNCE_MILLIS);
  }
}
