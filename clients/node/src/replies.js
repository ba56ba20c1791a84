// Answers a job's Response Topic. The job is settled after the PUBACK, so that a crash repeats it and loses no reply.
const { bytesOf } = require("./job.js");
const { cause, printable } = require("./text.js");

/** @import { Connection } from "./connection.js" */
/** @import { Delivery, Outcome } from "./delivery.js" */
/** @import { Settings } from "./settings.js" */
/** @typedef {(refusal?: string) => void} Then */

/** More than a reply or a result takes besides its topic, payload and error. */
const ENVELOPE_BYTES = 512;

class Replies {
  #settings;
  /** Those without a PUBACK. @type {Map<Delivery, Parameters<Connection["publish"]>>} */
  #unconfirmed = new Map();
  #maxPacketSize = 0;

  /** @param {Settings} settings */
  constructor(settings) {
    this.#settings = settings;
  }

  /** @param {string} topic */
  allow(topic) {
    return this.#settings.reply.some((filter) => matches(filter, topic));
  }

  /** @param {Connection | undefined} connection @param {Delivery} delivery @param {Outcome} outcome @param {Then} then */
  send(connection, delivery, outcome, then) {
    const { responseTopic: topic = "", correlationData } = delivery;
    const room = this.#maxPacketSize - ENVELOPE_BYTES - Buffer.byteLength(topic) - (correlationData?.length ?? 0);
    /** @type {Then} */
    const answered = (refusal) => {
      this.#unconfirmed.delete(delivery);
      if (refusal) this.cannotSend(delivery, refusal);
      then(refusal);
    };
    if (room < 0) return answered("it exceeds the broker's Maximum Packet Size");
    const { payload, properties } = this.#compose(delivery, outcome, room);
    this.#unconfirmed.set(delivery, [topic, payload, properties, answered]);
    connection?.publish(topic, payload, properties, answered);
  }

  /** @param {Connection} connection */
  repeat(connection) {
    this.#maxPacketSize = connection.maxPacketSize;
    this.#unconfirmed.forEach((reply) => connection.publish(...reply));
  }

  /** @param {Delivery} delivery @param {string} why */
  cannotSend(delivery, why) {
    this.#settings.log.warn(`cannot reply to ${delivery}: ${printable(why)}`);
  }

  /** @param {Delivery} delivery @param {Outcome} outcome @param {number} room for the payload */
  #compose(delivery, outcome, room) {
    const { correlationData } = delivery;
    /** @type {Buffer} */
    let payload = Buffer.alloc(0);
    let problem = outcome.failed ? cause(outcome.value, 300) : "";
    try {
      if (!outcome.failed) payload = encode(outcome.value, Math.min(room, this.#settings.maxReplySize));
    } catch (error) {
      problem = `the job is done, but its result cannot be sent: ${error instanceof Error ? error.message : error}`;
      this.cannotSend(delivery, problem);
    }
    const properties = {
      ...(correlationData && { correlationData }),
      ...(problem && { userProperties: { error: printable(problem, 300) } }),
    };
    return { payload, properties };
  }
}

/** @param {unknown} result @param {number} maxBytes */
function encode(result, maxBytes) {
  const payload = Buffer.from(bytesOf(result)); // a copy, since the handler may reuse its buffer
  if (payload.length > maxBytes) throw new Error(`it exceeds ${maxBytes} bytes`);
  return payload;
}

/** @param {string} filter @param {string} topic */
function matches(filter, topic) {
  if (topic.startsWith("$") && !filter.startsWith("$")) return false;
  const [wanted, levels] = [filter.split("/"), topic.split("/")];
  const fixed = wanted.at(-1) === "#" ? wanted.slice(0, -1) : wanted;
  const fits = fixed === wanted ? levels.length === fixed.length : levels.length >= fixed.length;
  return fits && fixed.every((level, i) => level === "+" || level === levels[i]);
}

exports.ENVELOPE_BYTES = ENVELOPE_BYTES;
exports.Replies = Replies;
