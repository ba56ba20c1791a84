// A job as its handler sees it, and its state in the worker.
import { printable } from "./text.js";

/** @import { IPublishPacket } from "mqtt" */
/** @typedef {{ failed: boolean, value: unknown }} Outcome what the handler has returned or thrown */

/** Without a deadline, an extension still tells the broker that the job is not stuck. */
const REPORT_MILLIS = 20_000;

const BROKERS = new Set(
  "stream partition offset key job-id time publisher attempt stream-id ack-timeout-ms rotamq-settle".split(" "),
);

/** @typedef {import("../index.js").Job} PublicJob */
/** @implements {PublicJob} */
class Job {
  #controller;

  /**
   * @param {IPublishPacket} packet @param {Record<string, string>} brokers @param {Record<string, string>} properties
   * @param {AbortController} controller
   */
  constructor(packet, brokers, properties, controller) {
    this.id = brokers["job-id"];
    this.key = brokers.key ?? "";
    this.topic = packet.topic;
    this.payload = /** @type {Buffer} */ (packet.payload);
    this.attempt = Number(brokers.attempt);
    this.time = new Date(brokers.time);
    this.publisher = brokers.publisher ?? "";
    this.properties = properties;
    this.#controller = controller;
  }

  /** A getter, because Node.js creates a signal only at its first use, which is costly. */
  get signal() {
    return this.#controller.signal;
  }

  json() {
    return JSON.parse(this.payload.toString());
  }
}

/** A job on the connection that it came by. */
export class Delivery {
  controller = new AbortController();
  deadline = Infinity;
  started = false;
  cancelled = false;
  timedOut = false;
  /** The broker has it back, so its result does not count. */
  released = false;

  /** @param {IPublishPacket} packet @param {boolean} ordered @param {(delivery: Delivery, outcome: Outcome) => void} ended */
  constructor(packet, ordered, ended) {
    /** @type {Record<string, string>} */
    const brokers = {};
    /** @type {Record<string, string>} */
    const properties = Object.create(null);
    const all = packet.properties?.userProperties ?? {};
    for (const name in all) {
      const value = all[name];
      const values = typeof value === "string" ? [value] : value;
      let last = values.length - 1;
      // A publisher may use the broker's names, but its properties come first.
      if (BROKERS.has(name)) brokers[name] = values[last--];
      if (last >= 0) properties[name] = values[last];
    }
    this.job = new Job(packet, brokers, properties, this.controller);
    /** Deliveries with the same one run one after another. */
    this.queue = ordered ? this.job.key : this.job.id;
    this.ended = ended;
    this.settleTopic = brokers["rotamq-settle"];
    this.partition = Number(brokers.partition);
    this.offset = Number(brokers.offset);
    this.responseTopic = packet.properties?.responseTopic;
    this.correlationData = packet.properties?.correlationData;
    this.extendEvery = Number(brokers["ack-timeout-ms"]) / 3 || REPORT_MILLIS;
    this.extendAt = performance.now() + this.extendEvery;
  }

  toString() {
    return `${printable(this.job.topic)} (job ${this.job.id})`;
  }
}
