// Turns the broker's messages into jobs, and tells it which of them run and what became of the others.
const { Delivery } = require("./delivery.js");
const { Dispatcher } = require("./dispatcher.js");
const { Dead, Retry } = require("./errors.js");
const { HEARTBEAT_TOPIC, HeartbeatAnswer, Lease } = require("./lease.js");
const { ENVELOPE_BYTES, Messages, problemOf } = require("./messages.js");
const { Outbox } = require("./outbox.js");
const { Results } = require("./results.js");
const { cause, printable, trace } = require("./text.js");
const { MAX_RESULT_BYTES, resultOf } = require("./values.js");

/** @import { IPublishPacket } from "mqtt" */
/** @import { Handler, StopReason } from "../index.js" */
/** @import { Connection } from "./connection.js" */
/** @import { Outcome } from "./delivery.js" */
/** @import { Message } from "./messages.js" */
/** @import { Then } from "./outbox.js" */
/** @import { Settings } from "./settings.js" */

/** After so many results, a heartbeat goes early, so that a fast worker need not keep many. */
const RESULTS_PER_HEARTBEAT = 1024;
/** A large result counts once more for every so many bytes. */
const BYTES_PER_RESULT = 4096;
const LINE_FEED = Buffer.from("\n");

/**
 * At least one, and as many as it takes for each to fit. A line that fits into none is left out.
 * @param {string[]} lines @param {number} room
 */
function* partsOf(lines, room) {
  /** @type {string[]} */
  let part = [];
  let used = 0;
  for (const line of lines) {
    const size = Buffer.byteLength(line) + 1;
    if (size > room) continue;
    if (used + size > room) {
      yield part;
      [part, used] = [[], 0];
    }
    part.push(line);
    used += size;
  }
  yield part;
}

/** It outlives connections, as the jobs do. */
class Settlements {
  lease = new Lease();
  results = new Results(this.lease);
  /** By their names. @type {Map<string, Delivery>} */
  unsettled = new Map();
  #settings;
  #outbox = new Outbox();
  /** From its claim to its end. @type {Connection | undefined} */
  #connection;
  /** Its first answer can precede its refusals, but the first with `saved` cannot. */
  #isClaimConfirmed = false;
  #maxPacketSize = 0;
  /** Of the jobs that have begun. */
  #totals = { done: 0, retry: 0, dead: 0, return: 0 };
  #order = "key";
  #maxAttempts = Infinity;
  #isRevoked = false;
  #resultsSinceHeartbeat = 0;
  /** No job begins until this heartbeat is answered. */
  #awaited = 0;

  /** @param {Settings} settings @param {Handler} handler */
  constructor(settings, handler) {
    this.#settings = settings;
    this.messages = new Messages(settings);
    this.dispatcher = new Dispatcher(settings, handler, {
      mayBegin: () => this.lease.isValid() && this.lease.answered >= this.#awaited,
      // So that with one slot, no job overtakes one whose follow-up is then refused.
      reservedSlots: () => (this.#isPipelined() ? this.#outbox.size : 0),
      batch: () => this.#connection?.batch(),
    });
  }

  /** The jobs that have begun and have no result yet. */
  unfinished() {
    return this.unsettled.values().reduce((count, each) => count + Number(each.started), 0);
  }

  /** For the end, when an unfinished job is abandoned too. */
  totals() {
    const { done, retry, dead, return: abandoned } = this.#totals;
    return `${done} done, ${retry} retried, ${dead} dead, ${abandoned + this.unfinished()} abandoned`;
  }

  /** @param {(name: string) => string | undefined} option from a SUBACK, or from an answer */
  describeGroup(option) {
    this.#order = option("group-order") ?? this.#order;
    this.#maxAttempts = Number(option("group-max-attempts") ?? this.#maxAttempts) || Infinity;
  }

  /** @param {Connection} connection */
  claim(connection) {
    this.#connection = connection;
    this.#maxPacketSize = connection.maxPacketSize;
    this.results.repeat(connection);
    this.#isRevoked = false;
    this.heartbeat(true);
  }

  /** The broker takes back the jobs that have not begun, since the next claim does not name them. */
  connectionEnded() {
    this.#connection = undefined;
    this.lease.connectionEnded();
    this.#isClaimConfirmed = false;
    this.#outbox.connectionEnded();
    for (const delivery of this.unsettled.values()) if (!delivery.started) this.#drop(delivery);
  }

  heartbeat(isClaim = false) {
    if (!this.#connection) return;
    const lines = this.dispatcher.stopping ? ["leaving"] : [];
    const progress = [];
    for (const delivery of this.unsettled.values()) {
      const { name, isStopping, started, attempt } = delivery;
      if (isStopping || (isClaim && started)) lines.push(`${isStopping ? "stopping" : "running"} ${name}`);
      if (!attempt.progress || (!isClaim && attempt.progress === delivery.sentProgress)) continue;
      delivery.sentProgress = attempt.progress;
      progress.push(`progress ${name} ${attempt.progress}`);
    }
    this.#resultsSinceHeartbeat = 0;
    for (const part of partsOf(progress, this.#room() - lines.join("\n").length)) {
      this.#connection.publish(HEARTBEAT_TOPIC, this.lease.heartbeat(lines.concat(part)));
    }
  }

  tick() {
    this.lease.tick();
    if (this.lease.isDue()) this.heartbeat();
    if (this.lease.isLost()) this.#stop(this.dispatcher.running, "lost", "the lease could not be renewed");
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
    this.#isClaimConfirmed ||= saved !== undefined;
    if (saved !== undefined) this.results.saved(saved, new Set(answer.all("keep")));
    for (const name of [...answer.all("stop"), ...answer.all("recall")]) {
      const delivery = this.unsettled.get(name);
      if (delivery && !delivery.started) this.#report(delivery, "return");
    }
    for (const delivery of answer.all("stop").flatMap((name) => this.unsettled.get(name) ?? [])) {
      // A cancelled job whose handler has returned has finished first.
      if (answer.cancelled.has(delivery.name)) this.#stop([delivery], "cancelled", "the job was cancelled");
      else if (this.#outbox.withdraw(delivery)) {
        this.#settings.log.warn(`not publishing for ${delivery}: the broker has taken the job back`);
        this.#giveBack(delivery, "return");
      } else this.#stop([delivery], "lost", "the broker has taken the job back");
    }
    this.#flush();
    this.dispatcher.schedule();
  }

  /** @param {Iterable<Delivery>} deliveries @param {StopReason} reason @param {string} why */
  #stop(deliveries, reason, why) {
    for (const delivery of deliveries) {
      if (this.dispatcher.abandon(delivery, reason, why)) this.#settings.log.warn(`stopping ${delivery}: ${why}`);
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
    if (delivery.isStopping && delivery.attempt.stopReason !== "timeout") this.#giveBack(delivery, "return");
    else if (outcome.failed) this.#failed(delivery, outcome.value);
    else this.#succeeded(delivery, outcome);
  };

  /** @param {Delivery} delivery @param {Outcome} outcome */
  #succeeded(delivery, outcome) {
    /** @type {string | Buffer} */
    let detail = "";
    try {
      const result = this.#settings.result && resultOf(outcome.value, Math.min(MAX_RESULT_BYTES, this.#room()));
      if (result && result.length > 0) detail = Buffer.concat([LINE_FEED, result]);
    } catch (error) {
      return this.#failed(delivery, new Retry(`its result cannot be kept: ${problemOf(error)}`));
    }
    const messages = this.messages.followUps(delivery);
    if (this.messages.mayReply(delivery)) messages.push(this.messages.reply(delivery, outcome, this.#maxPacketSize));
    else if (delivery.responseTopic !== undefined && outcome.value !== undefined) {
      this.messages.cannotReply(delivery, `the option reply does not allow ${delivery.responseTopic}`);
    }
    if (messages.length === 0) return this.#report(delivery, "done", detail);
    this.#publish(delivery, messages, (refusal) => {
      if (!refusal) return this.#report(delivery, "done", detail);
      const { message, reason } = refusal;
      if (message.isReply) return this.#reportFailure(delivery, new Retry(`cannot reply: ${reason}`));
      this.#failed(delivery, new Retry(`cannot publish to ${printable(message.topic, 200)}: ${reason}`));
    });
  }

  /** @param {Delivery} delivery @param {unknown} error */
  #failed(delivery, error) {
    const isDead = error instanceof Dead;
    this.#settings.log.warn(`${isDead ? "dead" : "retry"} ${delivery}: ${cause(error)}${trace(error)}`);
    const isFinal = isDead || delivery.job.attempt >= this.#maxAttempts;
    if (!isFinal || !this.messages.mayReply(delivery)) return this.#reportFailure(delivery, error);
    const reply = this.messages.reply(delivery, { failed: true, value: error }, this.#maxPacketSize);
    this.#publish(delivery, [reply], () => this.#reportFailure(delivery, error));
  }

  /** @param {Delivery} delivery @param {Message[]} messages @param {Then} then */
  #publish(delivery, messages, then) {
    this.#outbox.add(delivery, messages, (refusal) => {
      if (refusal?.message.isReply) this.messages.cannotReply(delivery, refusal.reason);
      then(refusal);
      this.dispatcher.schedule();
    });
    this.#flush();
  }

  /** Only while the jobs are this worker's. */
  #flush() {
    if (this.#connection && this.#isClaimConfirmed && this.lease.isValid()) this.#outbox.flush(this.#connection);
  }

  /** For the text in a result or a heartbeat. A larger packet would end this connection, and each next one. */
  #room() {
    return this.#maxPacketSize - ENVELOPE_BYTES;
  }

  /** @param {Delivery} delivery @param {unknown} error */
  #reportFailure(delivery, error) {
    const maxBytes = Math.max(32, Math.min(1024, this.#room()));
    const properties = { "rotamq-error": cause(error, maxBytes) || "unknown" };
    if (error instanceof Dead) {
      return this.#report(delivery, "dead", ` ${cause(error, Math.min(300, maxBytes))}`, properties);
    }
    const delay = error instanceof Retry && error.after !== undefined ? ` ${Math.round(error.after)}ms` : "";
    this.#giveBack(delivery, "retry", delay, properties);
  }

  /**
   * The answer to the next heartbeat recalls the jobs that must not overtake this one.
   * @param {Delivery} delivery @param {"retry" | "return"} verdict @param {Record<string, string>} [properties]
   */
  #giveBack(delivery, verdict, delay = "", properties) {
    const { progress } = delivery.attempt;
    if (progress && Buffer.byteLength(progress + (properties?.["rotamq-error"] ?? "")) <= this.#room()) {
      properties = { ...properties, "rotamq-last-progress": progress };
    }
    this.#report(delivery, verdict, delay, properties);
    if (!this.#isPipelined()) return;
    this.#awaited = this.lease.sent + 1;
    this.heartbeat();
  }

  /**
   * @param {Delivery} delivery @param {"done" | "retry" | "dead" | "return"} verdict
   * @param {string | Buffer} detail what follows the verdict @param {Record<string, string>} [userProperties]
   */
  #report(delivery, verdict, detail = "", userProperties) {
    this.#drop(delivery);
    if (delivery.started) this.#totals[verdict]++;
    const payload = typeof detail === "string" ? verdict + detail : Buffer.concat([Buffer.from(verdict), detail]);
    this.results.report(this.#connection, delivery.name, payload, userProperties && { userProperties });
    this.#resultsSinceHeartbeat += 1 + payload.length / BYTES_PER_RESULT;
    if (this.#resultsSinceHeartbeat >= RESULTS_PER_HEARTBEAT) this.heartbeat();
  }
}

exports.Settlements = Settlements;
