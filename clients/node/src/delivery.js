// A job's state in the worker.
const { Job } = require("./job.js");
const { printable } = require("./text.js");

/** @import { IPublishPacket } from "mqtt" */
/** @import { UserProperties } from "./connection.js" */
/** @typedef {{ failed: boolean, value: unknown }} Outcome what the handler has returned or thrown */

const BROKERS = new Set("key job-id time publisher attempt rotamq-settle".split(" "));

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

/** One attempt, from its arrival to its result. */
class Delivery {
  controller = new AbortController();
  deadline = Infinity;
  started = false;
  cancelled = false;
  timedOut = false;
  /** It was told to stop through no fault of its own, and goes back whatever its handler returns. */
  abandoned = false;

  /** @param {IPublishPacket} packet @param {boolean} ordered @param {(delivery: Delivery, outcome: Outcome) => void} ended */
  constructor(packet, ordered, ended) {
    const all = packet.properties?.userProperties ?? {};
    this.job = jobOf(packet, all, this.controller);
    /** Deliveries with the same one run one after another. */
    this.queue = ordered ? this.job.key : this.job.id;
    this.ended = ended;
    /** Its settle topic, which stays valid on later connections. */
    this.name = last(all["rotamq-settle"]);
    this.responseTopic = packet.properties?.responseTopic;
    this.correlationData = packet.properties?.correlationData;
  }

  toString() {
    return `${printable(this.job.topic)} (job ${this.job.id})`;
  }
}

exports.Delivery = Delivery;
