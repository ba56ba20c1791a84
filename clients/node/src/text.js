// Publishers choose topics and payloads, so their text is cleaned before it reaches a log or an MQTT string.
import { inspect } from "node:util";
import { Dead, Retry } from "./errors.js";

/** @param {string} text */
export function printable(text, maxBytes = 1024) {
  const line = text.slice(0, maxBytes).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, " ");
  return line.slice(0, new TextEncoder().encodeInto(line, new Uint8Array(maxBytes)).read);
}

/** @param {unknown} error anything can be thrown */
export function cause(error) {
  if (error instanceof Dead || error instanceof Retry) return printable(error.message) || error.name;
  return printable(error instanceof Error ? String(error) : inspect(error));
}

/** Indented lines to follow the cause; none for a result that the handler has chosen. @param {unknown} error */
export function trace(error) {
  if (!(error instanceof Error) || error instanceof Dead || error instanceof Retry) return "";
  return inspect(error)
    .split("\n")
    .slice(1)
    .map((line) => `\n    ${printable(line.trim())}`)
    .join("");
}
