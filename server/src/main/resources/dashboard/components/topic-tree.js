/** @import { Page } from "../lib/page.js" */
import { h, patch } from "../lib/dom.js";
import { Rates } from "../lib/rates.js";
import { saveParams } from "../lib/url.js";
import { preview } from "./message.js";
import { table } from "./table.js";
import { badge, card, empty, name } from "./widgets.js";

/** Keeps the request's address within what servers and proxies accept. */
const MAX_OPEN_LENGTH = 2000;
/** Ends each open branch in the address. No topic contains it. */
const END = "#";
const IN_NATURAL_ORDER = new Intl.Collator("en", { numeric: true });

/**
 * A topic's level, or without one the topics of a branch for which the broker's tree had no room.
 * @typedef {{ key: string, depth: number, messages: number, level?: Api.TopicLevel }} Row
 */

/** A card with the topic tree. The broker sends only the branches that are open. */
export class TopicTree {
  element = h("div.tree");
  #rates = new Rates();
  #open;
  #page;

  /** @param {Page} page @param {string} filter whose levels before the first wildcard begin open */
  constructor(page, filter) {
    const levels = filter.split(/[+#]/)[0].split("/").slice(0, -1);
    const path = levels.map((_, i) => levels.slice(0, i + 1).join("/"));
    this.#page = page;
    this.#open = new Set([...path, ...(page.params.open ?? "").split(END).slice(0, -1)]);
    /** @type {string | undefined} */
    this.selected = page.params.topic;
  }

  get query() {
    return { open: [...this.#open].map((topic) => topic + END).join(""), topic: this.selected };
  }

  /** @param {Api.TopicTree} tree */
  show(tree) {
    const rows = this.#rows(tree);
    // The counters jump when the set of replying nodes changes, so that set is part of their keys.
    const nodes = tree.unreachable.join();
    this.#rates.record(rows.map((row) => [nodes + row.key, row.messages]));
    const columns = {
      /** @param {Row} row */
      Topic: (row) => h("span.level", { style: `--depth: ${Math.min(row.depth, 8)}` }, this.#label(row)),
      /** @param {Row} row */
      "Last value": ({ level }) =>
        level?.last ? [level.last.retained && badge("retained"), preview(level.last.payload)] : "",
      /** @param {Row} row */
      "Per second": (row) => this.#rates.perSecond(nodes + row.key),
      /** @param {Row} row */
      Messages: (row) => row.messages,
    };
    patch(
      this.element,
      card(
        "Topic tree",
        rows.length
          ? table(rows, (row) => row.key, columns)
          : empty("Nothing yet", "Topics appear as messages are published.", "mosquitto_pub -t demo/hello -m world"),
        !tree.complete && h("div.pager", h("span.muted", "Too many rows are open. Close a branch to see the deepest.")),
      ),
    );
  }

  /** @param {Api.TopicTree} tree */
  #rows(tree) {
    /** @type {Map<string | null, Api.TopicLevel[]>} */
    const children = new Map();
    for (const level of tree.items.toSorted((a, b) => IN_NATURAL_ORDER.compare(a.topic, b.topic))) {
      const slash = level.topic.lastIndexOf("/");
      const parent = slash < 0 ? null : level.topic.slice(0, slash);
      if (!children.get(parent)?.push(level)) children.set(parent, [level]);
    }
    /** @param {string | null} topic @param {number | null} unlisted @param {number} depth @returns {Row[]} */
    const below = (topic, unlisted, depth) => [
      ...(children.get(topic) ?? []).flatMap((level) => [
        { key: `=${level.topic}`, depth, messages: level.messages, level },
        ...(this.#open.has(level.topic) ? below(level.topic, level.unlisted, depth + 1) : []),
      ]),
      ...(unlisted === null ? [] : [{ key: `${depth}+${topic}`, depth, messages: unlisted }]),
    ];
    return below(null, tree.unlisted, 0);
  }

  /** @param {Row} row */
  #label({ level }) {
    if (!level) return h("span.muted", "Other topics: narrow the filter to see them");
    const { topic, branch } = level;
    const text = topic.slice(topic.lastIndexOf("/") + 1);
    return h(
      "button.link",
      {
        "aria-expanded": branch && String(this.#open.has(topic)),
        "aria-current": topic === this.selected && "true",
        onclick: () => this.#choose(level),
      },
      text ? name(text) : h("em", "empty level"),
    );
  }

  /** @param {Api.TopicLevel} level */
  #choose({ topic, branch }) {
    this.selected = topic;
    if (this.#open.has(topic)) {
      for (const each of this.#open) if (`${each}/`.startsWith(`${topic}/`)) this.#open.delete(each);
    } else if (branch) {
      this.#open.add(topic);
    }
    for (const oldest of this.#open) {
      const isAbove = `${topic}/`.startsWith(`${oldest}/`);
      if (!isAbove && encodeURIComponent(this.query.open).length > MAX_OPEN_LENGTH) this.#open.delete(oldest);
    }
    saveParams(this.query);
    this.#page.refresh();
  }
}
