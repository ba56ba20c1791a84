// A job's state in the worker.
const { Job } = require("./job.js");
const { printable } = require("./text.js");

/** @import { IPublishPacket } from "mqtt" */
/** @import { UserProperties } from "./connection.js" */
/** @typedef {{ failed: boolean, value: unknown }} Outcome what the handler has returned or thrown */

/** Without a deadline, an extension still tells the broker that the job is not stuck. */
const REPORT_MILLIS = 20_000;

const BROKERS = new Set(
  "stream partition offset key job-id time publisher attempt stream-id ack-timeout-ms rotamq-settle".split(" "),
);

/** A publisher may use the broker's names, but its properties come first. @param {string | string[]} values */
function last(values) {
  return Array.isArray(values) ? values[values.length - 1] : values;
}

/** @param {UserProperties} all */
function publishersOf(all) {
  /** @type {Record<string, string>} */
  const properties = Object.create(null);
  for (const name of Object.keys(all)) {
    const values = all[name];
    if (!BROKERS.has(name)) properties[name] = last(values);
    else if (Array.isArray(values)) properties[name] = values[values.length - 2];
  }
  return properties;
}

/** @param {IPublishPacket} packet @param {UserProperties} all @param {AbortController} controller */
function jobOf(packet, all, controller) {
  const fields = {
    id: last(all["job-id"]),
    key: last(all.key),
    topic: packet.topic,
    attempt: Number(last(all.attempt)),
    time: new Date(last(all.time)),
    publisher: last(all.publisher),
    properties: publishersOf(all),
  };
  return new Job(packet.payload, fields, controller);
}

/** A job on the connection that it came by. */
class Delivery {
  controller = new AbortController();
  deadline = Infinity;
  started = false;
  cancelled = false;
  timedOut = false;
  /** The broker has it back, so its result does not count. */
  released = false;

  /** @param {IPublishPacket} packet @param {boolean} ordered @param {(delivery: Delivery, outcome: Outcome) => void} ended */
  constructor(packet, ordered, ended) {
    const all = packet.properties?.userProperties ?? {};
    this.job = jobOf(packet, all, this.controller);
    /** Deliveries with the same one run one after another. */
    this.queue = ordered ? this.job.key : this.job.id;
    this.ended = ended;
    this.settleTopic = last(all["rotamq-settle"]);
    this.partition = Number(last(all.partition));
    this.offset = Number(last(all.offset));
    this.responseTopic = packet.properties?.responseTopic;
    this.correlationData = packet.properties?.correlationData;
    this.extendEvery = Number(last(all["ack-timeout-ms"])) / 3 || REPORT_MILLIS;
    this.extendAt = performance.now() + this.extendEvery;
  }

  toString() {
    return `${printable(this.job.topic)} (job ${this.job.id})`;
  }
}

module.exports = { Delivery };
