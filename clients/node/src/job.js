// A job as its handler sees it.
const { randomUUID } = require("node:crypto");
const { types } = require("node:util");

/** @import { Job as PublicJob, JobFields } from "../index.js" */

/** It skips a byte order mark. */
const UTF_8 = new TextDecoder("utf-8", { fatal: true });

/** Bytes and strings as they are, nothing as no bytes, and any other value as JSON. @param {unknown} value */
function bytesOf(value) {
  if (Buffer.isBuffer(value)) return value;
  if (types.isUint8Array(value)) return Buffer.from(value);
  return Buffer.from(typeof value === "string" ? value : (JSON.stringify(value) ?? ""));
}

/** @implements {PublicJob} */
class Job {
  #controller;

  /** @param {unknown} [payload] @param {JobFields} [fields] @param {{ signal: AbortSignal }} [controller] */
  constructor(payload, fields = {}, controller = fields.signal ? { signal: fields.signal } : new AbortController()) {
    this.id = fields.id ?? randomUUID();
    this.key = fields.key ?? "";
    this.topic = fields.topic ?? "";
    this.payload = bytesOf(payload);
    this.attempt = fields.attempt ?? 1;
    this.time = fields.time ?? new Date();
    this.publisher = fields.publisher ?? "";
    this.properties = fields.properties ?? {};
    this.#controller = controller;
  }

  /** A getter, because Node.js creates a signal only at its first use, which is costly. */
  get signal() {
    return this.#controller.signal;
  }

  json() {
    return JSON.parse(UTF_8.decode(this.payload));
  }
}

exports.Job = Job;
exports.bytesOf = bytesOf;
