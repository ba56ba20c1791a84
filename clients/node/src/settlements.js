// Turns the broker's messages into jobs, and tells it which of them run and what became of the others.
const { Delivery } = require("./delivery.js");
const { Dispatcher } = require("./dispatcher.js");
const { Dead, Retry } = require("./errors.js");
const { HEARTBEAT_TOPIC, HeartbeatAnswer, Lease } = require("./lease.js");
const { ENVELOPE_BYTES, Replies } = require("./replies.js");
const { Results } = require("./results.js");
const { cause, trace } = require("./text.js");

/** @import { IPublishPacket } from "mqtt" */
/** @import { Handler } from "../index.js" */
/** @import { Connection, Properties } from "./connection.js" */
/** @import { Outcome } from "./delivery.js" */
/** @import { Settings } from "./settings.js" */

/** After so many results, a heartbeat goes early, so that a fast worker need not keep many. */
const RESULTS_PER_HEARTBEAT = 1024;

/** It outlives connections, as the jobs do. */
class Settlements {
  lease = new Lease();
  results = new Results(this.lease);
  /** By their names. @type {Map<string, Delivery>} */
  unsettled = new Map();
  #settings;
  #replies;
  /** From its claim to its end. @type {Connection | undefined} */
  #connection;
  #maxErrorBytes = 1024;
  #order = "key";
  #maxAttempts = Infinity;
  #isRevoked = false;
  #resultsSinceHeartbeat = 0;
  /** No job begins until this heartbeat is answered. */
  #awaited = 0;

  /** @param {Settings} settings @param {Handler} handler */
  constructor(settings, handler) {
    this.#settings = settings;
    this.#replies = new Replies(settings);
    this.dispatcher = new Dispatcher(settings, handler, {
      mayBegin: () => this.lease.isValid() && this.lease.answered >= this.#awaited,
      batch: () => this.#connection?.batch(),
    });
  }

  /** Whether a job has begun and has no result yet. */
  isBusy() {
    return [...this.unsettled.values()].some((each) => each.started);
  }

  /** @param {(name: string) => string | undefined} option from a SUBACK, or from an answer */
  describeGroup(option) {
    this.#order = option("group-order") ?? this.#order;
    this.#maxAttempts = Number(option("group-max-attempts") ?? this.#maxAttempts) || Infinity;
  }

  /** @param {Connection} connection */
  claim(connection) {
    this.#connection = connection;
    this.#maxErrorBytes = Math.max(32, Math.min(1024, connection.maxPacketSize - ENVELOPE_BYTES));
    this.results.repeat(connection);
    this.#isRevoked = false;
    const running = [...this.unsettled.values()].filter((each) => each.started && !each.cancelled);
    this.heartbeat(running.map(({ name }) => `running ${name}`));
    this.#replies.repeat(connection);
  }

  /** The broker takes back the jobs that have not begun, since the next claim does not name them. */
  connectionEnded() {
    this.#connection = undefined;
    this.lease.connectionEnded();
    for (const delivery of this.unsettled.values()) if (!delivery.started) this.#drop(delivery);
  }

  /** @param {string[]} lines those of a claim */
  heartbeat(lines = []) {
    if (!this.#connection) return;
    if (this.dispatcher.stopping) lines.push("leaving");
    for (const { cancelled, name } of this.unsettled.values()) if (cancelled) lines.push(`stopping ${name}`);
    this.#resultsSinceHeartbeat = 0;
    this.#connection.publish(HEARTBEAT_TOPIC, this.lease.heartbeat(lines));
  }

  tick() {
    this.lease.tick();
    if (this.lease.isDue()) this.heartbeat();
    if (this.lease.isLost()) this.#stop(this.dispatcher.running, "the lease could not be renewed");
    this.dispatcher.checkDeadlines();
  }

  /** @param {IPublishPacket} packet */
  received(packet) {
    if (packet.topic === HEARTBEAT_TOPIC) return this.#answered(new HeartbeatAnswer(packet.payload.toString()));
    const delivery = new Delivery(packet, this.#order !== "none", this.#ended);
    this.unsettled.set(delivery.name, delivery);
    this.dispatcher.submit(delivery);
  }

  /** @param {HeartbeatAnswer} answer */
  #answered(answer) {
    this.lease.update(answer);
    this.describeGroup((name) => answer.all(name)[0]);
    if (!this.#isRevoked && answer.all("revoked").length > 0) {
      this.#isRevoked = true;
      this.#settings.log.warn("no further jobs: the broker has ended the subscription");
    }
    const saved = answer.number("saved");
    if (saved !== undefined) this.results.saved(saved, new Set(answer.all("keep")));
    for (const name of [...answer.all("stop"), ...answer.all("recall")]) {
      const delivery = this.unsettled.get(name);
      if (!delivery || delivery.started) continue;
      this.#drop(delivery);
      this.#report(delivery, "return");
    }
    const stopped = answer.all("stop").flatMap((name) => this.unsettled.get(name) ?? []);
    this.#stop(stopped, "the broker has taken the job back");
    this.dispatcher.schedule();
  }

  /** @param {Iterable<Delivery>} deliveries @param {string} why */
  #stop(deliveries, why) {
    for (const delivery of deliveries) {
      if (this.dispatcher.abandon(delivery, why)) this.#settings.log.warn(`stopping ${delivery}: ${why}`);
    }
  }

  /** @param {Delivery} delivery */
  #drop(delivery) {
    this.unsettled.delete(delivery.name);
    this.dispatcher.remove(delivery);
  }

  /** Whether several jobs of a partition come at a time, which must end in order. */
  #isPipelined() {
    return this.#order !== "none" && this.#order !== "key";
  }

  /** @type {(delivery: Delivery, outcome: Outcome) => void} */
  #ended = (delivery, outcome) => {
    if (delivery.abandoned) return this.#giveBack(delivery, "return");
    const { failed, value } = outcome;
    const { log } = this.#settings;
    if (failed) log.warn(`${value instanceof Dead ? "dead" : "retry"} ${delivery}: ${cause(value)}${trace(value)}`);
    const topic = delivery.responseTopic;
    if (topic === undefined) return this.#settle(delivery, outcome);
    const isFinal = !failed || value instanceof Dead || delivery.job.attempt >= this.#maxAttempts;
    if (isFinal && this.#replies.allow(topic)) return this.#reply(delivery, outcome);
    if (!failed && value !== undefined) this.#replies.cannotSend(delivery, `the option reply does not allow ${topic}`);
    this.#settle(delivery, outcome);
  };

  /**
   * A job whose reply is refused is not done. It cannot be retried in order if its successors may have begun.
   * @param {Delivery} delivery @param {Outcome} outcome
   */
  #reply(delivery, outcome) {
    this.#replies.send(this.#connection, delivery, outcome, (refusal) => {
      if (!refusal || outcome.failed) return this.#settle(delivery, outcome);
      const Failure = this.#isPipelined() ? Dead : Retry;
      this.#settle(delivery, { failed: true, value: new Failure(`cannot reply: ${refusal}`) });
    });
  }

  /** @param {Delivery} delivery @param {Outcome} outcome */
  #settle(delivery, { failed, value }) {
    if (!failed) return this.#report(delivery, "done");
    const properties = { userProperties: { "rotamq-error": cause(value, this.#maxErrorBytes) || "unknown" } };
    if (value instanceof Dead) {
      return this.#report(delivery, `dead ${cause(value, Math.min(300, this.#maxErrorBytes))}`, properties);
    }
    const delay = value instanceof Retry && value.after !== undefined ? ` ${Math.round(value.after)}ms` : "";
    this.#giveBack(delivery, `retry${delay}`, properties);
  }

  /**
   * The answer to the next heartbeat recalls the jobs that must not overtake this one.
   * @param {Delivery} delivery @param {string} verdict @param {Properties} [properties]
   */
  #giveBack(delivery, verdict, properties) {
    this.#report(delivery, verdict, properties);
    if (!this.#isPipelined()) return;
    this.#awaited = this.lease.sent + 1;
    this.heartbeat();
  }

  /** @param {Delivery} delivery @param {string} verdict @param {Properties} [properties] */
  #report({ name }, verdict, properties) {
    this.unsettled.delete(name);
    this.results.report(this.#connection, name, verdict, properties);
    if (++this.#resultsSinceHeartbeat >= RESULTS_PER_HEARTBEAT) this.heartbeat();
  }
}

exports.Settlements = Settlements;
