const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const TENTHS = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
const COMPACT = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 2 });

export const NONE = "–";

/** @param {number | null | undefined} value */
export function number(value) {
  if (value === null || value === undefined) return NONE;
  return (value < 10 ? TENTHS : value < 1e8 ? WHOLE : COMPACT).format(value);
}

/** @param {number} value */
export function compact(value) {
  return COMPACT.format(value);
}

/** @param {number} count @param {string} noun with a regular plural */
export function plural(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
}

/** @param {number | null} value */
export function bytes(value) {
  if (value === null) return NONE;
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${number(value / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (hours >= 24) return `${Math.floor(hours / 24)} d ${hours % 24} h`;
  if (hours) return `${hours} h ${minutes % 60} min`;
  if (minutes) return `${minutes} min`;
  return seconds > 0 && seconds < 1 ? `${number(seconds * 1000)} ms` : `${number(seconds)} s`;
}

/**
 * Without its zone, which the caller must name.
 * @param {number} epochMillis
 */
export function timeOfDay(epochMillis) {
  return new Date(epochMillis).toTimeString().slice(0, 8);
}

/**
 * The browser's zone at that time, as an offset: abbreviations are ambiguous.
 * @param {number} epochMillis
 */
export function zone(epochMillis) {
  const minutes = -new Date(epochMillis).getTimezoneOffset();
  const offset = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return minutes ? `${minutes < 0 ? "-" : "+"}${offset}` : "UTC";
}

/**
 * In the browser's zone, and in a form that seeks and searches accept.
 * @param {number | string | null | undefined} time epoch milliseconds or ISO 8601
 */
export function dateTime(time) {
  if (!time) return NONE;
  const date = new Date(time);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return `${local.toISOString().slice(0, 19).replace("T", " ")} ${zone(date.getTime())}`;
}

/**
 * For names, which often differ only at their end.
 * @param {string} text @param {number} length
 */
export function cutMiddle(text, length) {
  const end = Math.floor(length / 3);
  return text.length > length ? truncate(text, length - end) + text.slice(-end).replace(/^[\udc00-\udfff]/, "") : text;
}

/** @param {string} text @param {number} length */
export function truncate(text, length) {
  return text.length > length ? `${text.slice(0, length).replace(/[\ud800-\udbff]$/, "")}…` : text;
}
