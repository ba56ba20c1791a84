// Stateless building blocks of views.
/** @import { Child } from "../lib/dom.js" */
/** @import { Query } from "../lib/url.js" */
import { h } from "../lib/dom.js";
import { bytes, cutMiddle, number, plural } from "../lib/format.js";
import { viewUrl } from "../lib/url.js";

/** @typedef {"good" | "warn" | "bad" | "info" | "neutral"} Tone */

const MAX_NAME_LENGTH = 160;
const SHORT_NAME_LENGTH = 48;
/** What fits into half a row on a phone. */
const HALF_ROW_LENGTH = 16;
/** What stays visible of a name that a table cuts. data.css has room for it. */
const END_LENGTH = 8;

export function brand() {
  return h("div.brand", h("img", { src: "dashboard/logo.svg", alt: "", width: 28, height: 28 }), "RotaMQ");
}

/** @param {string | undefined} title @param {Child} subtitle @param {Child[]} actions */
export function heading(title = "", subtitle, ...actions) {
  return h(
    "div.heading",
    h("div", h("h1", breakable(cutMiddle(title, MAX_NAME_LENGTH))), h("p.muted", subtitle)),
    h("div.actions", actions),
  );
}

/** @param {string} title @param {Child[]} content */
export function card(title, ...content) {
  return h("section.card", { "aria-label": title, "data-key": title }, h("h2", breakable(title)), content);
}

/** @param {string} label @param {string | number | null} value @param {string} [detail] @param {Tone} [tone] */
export function stat(label, value, detail, tone = "neutral") {
  const text = typeof value === "string" ? value : number(value);
  return h(
    `div.stat.${tone}`,
    { role: "group", "aria-label": label },
    h("span", label),
    h("strong", text),
    h("small", detail),
  );
}

/**
 * The part of a queue that is on disk; nothing while all of it is in memory.
 * @param {Api.Disk | null | undefined} disk
 */
export function diskNotice(disk) {
  if (!disk?.messages) return null;
  const share = disk.quota
    ? `, ${Math.round((100 * disk.bytes) / disk.quota)}% of its quota of ${bytes(disk.quota)}`
    : "";
  return notice("info", `On disk: ${plural(disk.messages, "message")} in ${bytes(disk.bytes)}${share}`);
}

/**
 * How far a queue may grow, and why.
 * @param {Api.QueueLimit | null | undefined} limit
 */
export function limitNote(limit) {
  if (!limit) return null;
  const length = limit.messages === null ? "" : `${plural(limit.messages, "message")} or `;
  const place = limit.spills ? "on disk" : "in memory";
  return h("p.muted", `Queue limit: ${length}${bytes(limit.bytes)}, ${place}: ${limit.explanation}.`);
}

/** @param {string} text @param {Tone} [tone] */
export function badge(text, tone = "neutral") {
  return h(`span.badge.${tone}`, text);
}

/** @param {Tone} tone @param {Child[]} content */
export function notice(tone, ...content) {
  return h(`p.notice.${tone}`, content);
}

/** @param {string} title @param {Child} advice what to do next @param {string} [command] */
export function empty(title, advice, command) {
  return h("div.empty", h("strong", title), h("p.muted", advice), command && h("pre", command));
}

/**
 * Text that a client chose, such as an id or a topic.
 * @param {string} text
 */
export function name(text) {
  return cutName(text, MAX_NAME_LENGTH);
}

/**
 * The same in a table whose other columns need the room.
 * @param {string} text
 */
export function shortName(text) {
  return cutName(text, SHORT_NAME_LENGTH);
}

/** A table may cut it further, so it always has a tooltip. @param {string} text @param {number} length */
function cutName(text, length) {
  const kind = text.length <= HALF_ROW_LENGTH ? "short" : text.includes("/") ? "long.path" : "long";
  const shown = cutMiddle(text, length);
  const end = kind === "long" && [...shown].slice(-END_LENGTH).join("");
  return h(
    `bdi.name.${kind}`,
    { title: text, style: `--length: ${text.length}` },
    end ? h("span", { "data-end": end }, breakable(shown)) : breakable(shown),
  );
}

/** Lets a line end after a separator, so that it need not end inside a word. @param {string} text */
export function breakable(text) {
  return text.split(/(?<=[/_.:,])(?=\S)/).map((part, i) => [i > 0 && h("wbr"), part]);
}

/**
 * A text of the broker, which puts commands between backticks.
 * @param {string} text
 */
export function withCode(text) {
  return text.split("`").map((part, i) => (i % 2 ? h("code", breakable(part)) : breakable(part)));
}

/** @param {Child} label @param {string} view @param {Query} [query] */
export function link(label, view, query) {
  return h("a", { href: viewUrl(view, query) }, label);
}

/** @param {string} label @param {string} view @param {Query} [query] */
export function linkButton(label, view, query) {
  return h("a.button", { href: viewUrl(view, query) }, label);
}

/** @param {string} label of the whole @param {{ label: string, href: string, current: boolean }[]} entries */
export function tabs(label, entries) {
  return h(
    "div.tabs",
    { role: "navigation", "aria-label": label },
    entries.map((each) => h("a", { href: each.href, "aria-current": each.current && "page" }, each.label)),
  );
}

/** @param {number} value @param {number} max @param {string} label @param {string} [color] a CSS variable */
export function bar(value, max, label, color = "--accent") {
  const percent = max > 0 ? Math.min(100, (100 * value) / max) : 0;
  const fill = h("span", { style: `width: ${percent.toFixed(1)}%; background: var(${color})` });
  return h("span.bar", h("span.track", fill), h("span.value", label));
}

/** @param {[string, Child][]} entries */
export function properties(entries) {
  return h(
    "dl",
    entries.map(([label, value]) => [h("dt", label), h("dd", value)]),
  );
}
