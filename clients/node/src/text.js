// Publishers choose topics and payloads, so their text is cleaned before it reaches a log or an MQTT string.
const { inspect } = require("node:util");
const { Dead, Retry, isError } = require("./errors.js");

const SEPARATOR = "; caused by: ";
const MAX_CAUSES = 8;

/** @param {string} text */
function printable(text, maxBytes = 1024) {
  const line = text.slice(0, maxBytes).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, " ");
  return line.slice(0, new TextEncoder().encodeInto(line, new Uint8Array(maxBytes)).read);
}

/** One line with an error and its causes, in which none crowds out another. @param {unknown} error anything can be thrown */
function cause(error, maxBytes = 1024) {
  const parts = [...new Set(chainOf(error).map(describe))];
  // Of too many, the outermost and the innermost say most.
  parts.splice(1, parts.length - Math.max(1, Math.min(MAX_CAUSES, Math.floor(maxBytes / 64))));
  let room = maxBytes - SEPARATOR.length * (parts.length - 1);
  const shortestFirst = [...parts.keys()].sort((a, b) => Buffer.byteLength(parts[a]) - Buffer.byteLength(parts[b]));
  shortestFirst.forEach((index, served) => {
    parts[index] = printable(parts[index], Math.floor(room / (parts.length - served)));
    room -= Buffer.byteLength(parts[index]);
  });
  return parts.join(SEPARATOR);
}

/** The error, its causes and the members of an AggregateError, outermost first. @param {unknown} error */
function chainOf(error) {
  const chain = new Set([error]);
  for (const each of chain) {
    if (!isError(each) || chain.size > 100) continue;
    const members = "errors" in each && Array.isArray(each.errors) ? each.errors.slice(0, MAX_CAUSES) : [];
    for (const inner of [...members, each.cause]) if (inner !== undefined && inner !== null) chain.add(inner);
  }
  return [...chain];
}

/** @param {unknown} error */
function describe(error) {
  if (error instanceof Dead || error instanceof Retry) return String(error.message || error.name);
  if (!isError(error)) return inspect(error, { breakLength: Infinity });
  const text = `${error.name}${error.message ? ": " : ""}${error.message}`;
  return "code" in error && typeof error.code === "string" && !text.includes(error.code)
    ? `${text} (${error.code})`
    : text;
}

/** Indented lines to follow the cause; none for a result that the handler has chosen. @param {unknown} error */
function trace(error) {
  if (!isError(error) || error instanceof Dead || error instanceof Retry) return "";
  return inspect(error)
    .split("\n")
    .slice(1)
    .map((line) => `\n    ${printable(line.trim())}`)
    .join("");
}

exports.printable = printable;
exports.cause = cause;
exports.trace = trace;
