// Turns one connection's messages into jobs, and tells the broker what became of them.
const { Delivery } = require("./delivery.js");
const { Dead, Retry } = require("./errors.js");
const { bytesOf } = require("./job.js");
const { PartitionOrder } = require("./order.js");
const { cause, printable, trace } = require("./text.js");

/** @import { IPublishPacket } from "mqtt" */
/** @import { Answer, Connection } from "./connection.js" */
/** @import { Outcome } from "./delivery.js" */
/** @import { Dispatcher } from "./dispatcher.js" */
/** @import { Settings } from "./settings.js" */

/** More than a settlement takes besides its error. */
const ENVELOPE_BYTES = 512;

class Settlements {
  /** @type {Set<Delivery>} */
  unsettled = new Set();
  replying = 0;
  /** What the latest SUBACK says about the group. @type {Answer["properties"]} */
  group = {};
  #settings;
  #connection;
  #dispatcher;
  #order = new PartitionOrder();

  /** @param {Settings} settings @param {Connection} connection @param {Dispatcher} dispatcher */
  constructor(settings, connection, dispatcher) {
    this.#settings = settings;
    this.#connection = connection;
    this.#dispatcher = dispatcher;
  }

  /** @param {IPublishPacket} packet */
  received(packet) {
    const delivery = new Delivery(packet, this.group["group-order"] !== "none", this.#ended);
    this.unsettled.add(delivery);
    if (this.#isPipelined() && !this.#order.admits(delivery)) this.#returnForOrder(delivery);
    else this.#dispatcher.submit(delivery);
  }

  /** Also the waiting jobs, since a deadline counts from the delivery. Not one that ignores its time limit. */
  extend() {
    const now = performance.now();
    for (const delivery of this.unsettled) {
      if (delivery.extendAt > now || delivery.timedOut) continue;
      delivery.extendAt = now + delivery.extendEvery;
      this.#connection.publish(delivery.settleTopic, "extend", undefined, (refusal) => {
        if (!refusal || !this.unsettled.delete(delivery)) return;
        this.#settings.log.warn(`the broker has taken ${delivery} back: ${printable(refusal)}`);
        this.#dispatcher.release([delivery], "the broker has taken the job back");
        this.#holdBackSuccessors(delivery);
      });
    }
  }

  releaseAll() {
    this.#dispatcher.release(this.unsettled, "the connection to the broker has ended");
    this.unsettled.clear();
  }

  /** Frees them for other workers, unless they must stay behind a running job of their partition. */
  returnWaiting() {
    if (this.#isPipelined()) return;
    for (const delivery of this.unsettled) {
      if (delivery.started) continue;
      this.unsettled.delete(delivery);
      this.#dispatcher.release([delivery], "the worker is stopping");
      this.#connection.publish(delivery.settleTopic, "return");
    }
  }

  #isPipelined() {
    const order = this.group["group-order"];
    return order !== "none" && order !== "key";
  }

  /** @type {(delivery: Delivery, outcome: Outcome) => void} */
  #ended = (delivery, outcome) => {
    const { failed, value } = outcome;
    const { log, reply } = this.#settings;
    if (failed) log.warn(`${value instanceof Dead ? "dead" : "retry"} ${delivery}: ${cause(value)}${trace(value)}`);
    const topic = delivery.responseTopic;
    if (topic === undefined) return this.#settle(delivery, outcome);
    const limit = Number(this.group["group-max-attempts"]) || Infinity;
    const isFinal = !failed || value instanceof Dead || delivery.job.attempt >= limit;
    if (isFinal && reply.some((filter) => matches(filter, topic))) return this.#reply(delivery, topic, outcome);
    if (!failed && value !== undefined) this.#cannotReply(delivery, `the option reply does not allow ${topic}`);
    this.#settle(delivery, outcome);
  };

  /**
   * The job is settled after the reply's PUBACK, so that a crash repeats it and does not lose the reply.
   * @param {Delivery} delivery @param {string} topic @param {Outcome} outcome
   */
  #reply(delivery, topic, outcome) {
    const { correlationData } = delivery;
    const room =
      this.#connection.maxPacketSize - ENVELOPE_BYTES - Buffer.byteLength(topic) - (correlationData?.length ?? 0);
    if (room < 0) return this.#settleUnanswered(delivery, outcome, "it exceeds the broker's Maximum Packet Size");
    /** @type {Buffer} */
    let payload = Buffer.alloc(0);
    let problem = outcome.failed ? cause(outcome.value, 300) : "";
    try {
      if (!outcome.failed) payload = encode(outcome.value, Math.min(room, this.#settings.maxReplySize));
    } catch (error) {
      problem = `the job is done, but its result cannot be sent: ${error instanceof Error ? error.message : error}`;
      this.#cannotReply(delivery, problem);
    }
    const properties = {
      ...(correlationData && { correlationData }),
      ...(problem && { userProperties: { error: printable(problem, 300) } }),
    };
    this.replying++;
    this.#connection.publish(topic, payload, properties, (refusal) => {
      this.replying--;
      if (refusal) this.#settleUnanswered(delivery, outcome, refusal);
      else this.#settle(delivery, outcome);
    });
  }

  /**
   * A job whose reply is lost is not done. It cannot be retried in order if its successors may have begun.
   * @param {Delivery} delivery @param {Outcome} outcome @param {string} why
   */
  #settleUnanswered(delivery, outcome, why) {
    this.#cannotReply(delivery, why);
    const Failure = this.#isPipelined() ? Dead : Retry;
    this.#settle(delivery, outcome.failed ? outcome : { failed: true, value: new Failure(`cannot reply: ${why}`) });
  }

  /** @param {Delivery} delivery @param {string} why */
  #cannotReply(delivery, why) {
    this.#settings.log.warn(`cannot reply to ${delivery}: ${printable(why)}`);
  }

  /** @param {Delivery} delivery @param {Outcome} outcome */
  #settle(delivery, { failed, value }) {
    if (!this.unsettled.delete(delivery)) return;
    if (!failed) return this.#connection.publish(delivery.settleTopic, "done");
    const text = cause(value, Math.max(32, Math.min(1024, this.#connection.maxPacketSize - ENVELOPE_BYTES)));
    const delay = value instanceof Retry && value.after !== undefined ? ` ${Math.round(value.after)}ms` : "";
    const verdict =
      value instanceof Dead ? `dead ${printable(cause(value, 300), Buffer.byteLength(text))}` : `retry${delay}`;
    this.#connection.publish(delivery.settleTopic, verdict, { userProperties: { "rotamq-error": text || "unknown" } });
    if (!(value instanceof Dead)) this.#holdBackSuccessors(delivery);
  }

  /** @param {Delivery} failed */
  #holdBackSuccessors(failed) {
    if (!this.#isPipelined()) return;
    this.#order.returned(failed);
    const successors = [...this.unsettled]
      .filter((each) => each.partition === failed.partition && each.offset > failed.offset && !each.started)
      .sort((a, b) => a.offset - b.offset);
    this.#dispatcher.release(successors, "an earlier job has failed");
    successors.forEach((each) => this.#returnForOrder(each));
  }

  /** The broker sends nothing new during the delay, so the returns catch up with it. @param {Delivery} delivery */
  #returnForOrder(delivery) {
    this.unsettled.delete(delivery);
    this.#order.returned(delivery);
    this.#connection.publish(delivery.settleTopic, "return 100ms");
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

module.exports = { Settlements };
