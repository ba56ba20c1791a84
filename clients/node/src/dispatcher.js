// Runs jobs side by side, and those of one key in order.
const { AsyncResource } = require("node:async_hooks");
const { nextTick } = require("node:process");
const { types } = require("node:util");
const { Dead, Retry, isError } = require("./errors.js");

/** @import { Handler } from "../index.js" */
/** @import { Delivery, Outcome } from "./delivery.js" */
/** @import { Settings } from "./settings.js" */

/** The milliseconds in which a job that was told to stop is expected to do so. */
const STOP_GRACE = 5000;
/** For so long, jobs start without a turn of the event loop between them. */
const TURN_MILLIS = 2;

/**
 * Some values show that a handler has not done its job, although it has returned.
 * @param {unknown} value @returns {Outcome}
 */
function outcomeOf(value) {
  if (types.isGeneratorObject(value)) {
    return { failed: true, value: new TypeError("the handler has returned a generator, which nobody runs") };
  }
  return { failed: isError(value), value };
}

/** It outlives connections, so that a job that is still running keeps its key from its own repeat. */
class Dispatcher {
  /** @type {Set<Delivery>} */
  running = new Set();
  #settings;
  #handler;
  #batch;
  #stopped = false;
  #scheduled = false;
  /** @type {Map<string, Delivery[]>} */
  #queues = new Map();
  /** The heads of the queues that have no running job. @type {Set<Delivery>} */
  #ready = new Set();
  #totals = { done: 0, retried: 0, dead: 0, abandoned: 0 };

  /** @param {Settings} settings @param {Handler} handler @param {() => (() => void) | undefined} batch of a connection */
  constructor(settings, handler, batch) {
    this.#settings = settings;
    this.#handler = handler;
    this.#batch = batch;
  }

  get stopping() {
    return this.#stopped || this.#settings.signal?.aborted === true;
  }

  stop() {
    this.#stopped = true;
  }

  /** @param {Delivery} delivery */
  submit(delivery) {
    const queue = this.#queues.get(delivery.queue);
    if (queue) return void queue.push(delivery);
    this.#queues.set(delivery.queue, [delivery]);
    this.#ready.add(delivery);
    this.#schedule();
  }

  /**
   * Gives up deliveries that the broker hands out again. A running one keeps its slot and key until it ends.
   * @param {Iterable<Delivery>} deliveries @param {string} why
   */
  release(deliveries, why) {
    for (const delivery of deliveries) {
      delivery.released = true;
      if (this.running.has(delivery)) this.#cancel(delivery, new DOMException(why, "AbortError"));
      else this.#remove(delivery);
    }
    this.#schedule();
  }

  checkDeadlines() {
    const now = performance.now();
    for (const delivery of this.running) {
      if (delivery.deadline > now) continue;
      if (delivery.cancelled) {
        delivery.deadline = Infinity;
        this.#settings.log.warn(`${delivery} was told to stop, but runs on and keeps its slot; use job.signal`);
      } else {
        delivery.timedOut = true;
        this.#cancel(delivery, new DOMException(this.#tooLong(), "TimeoutError"));
      }
    }
  }

  /** For the end, when a job that still runs is abandoned too. */
  totals() {
    const { done, retried, dead, abandoned } = this.#totals;
    return `${done} done, ${retried} retried, ${dead} dead, ${abandoned + this.running.size} abandoned`;
  }

  #tooLong() {
    return `it ran for longer than the timeout of ${this.#settings.timeout} ms`;
  }

  /** @param {Delivery} delivery @param {Error} reason */
  #cancel(delivery, reason) {
    if (delivery.cancelled) return;
    delivery.cancelled = true;
    delivery.deadline = performance.now() + STOP_GRACE;
    delivery.controller.abort(reason);
  }

  /** @param {Delivery} delivery */
  #remove(delivery) {
    const queue = this.#queues.get(delivery.queue) ?? [];
    const index = queue.indexOf(delivery);
    if (index < 0) return;
    queue.splice(index, 1);
    this.#ready.delete(delivery);
    if (queue.length === 0) this.#queues.delete(delivery.queue);
    else if (index === 0) this.#ready.add(queue[0]);
  }

  #canStart() {
    return this.#ready.size > 0 && this.running.size < this.#settings.concurrency && !this.stopping;
  }

  #schedule() {
    if (this.#scheduled || !this.#canStart()) return;
    this.#scheduled = true;
    setImmediate(() => this.#startJobs());
  }

  /** After a job that has blocked the event loop, its result leaves and timers fire before the next one starts. */
  async #startJobs() {
    const flush = this.#batch();
    const until = performance.now() + TURN_MILLIS;
    await undefined; // only from a microtask does the next tick come after all others
    while (this.#canStart() && performance.now() < until) {
      const [delivery] = this.#ready;
      this.#ready.delete(delivery);
      this.#run(delivery);
      await new Promise(nextTick);
    }
    flush?.();
    this.#scheduled = false;
    this.#schedule();
  }

  /** @param {Delivery} delivery */
  async #run(delivery) {
    this.running.add(delivery);
    delivery.started = true;
    delivery.deadline = performance.now() + (this.#settings.timeout || Infinity);
    /** @type {Outcome} */
    let outcome;
    try {
      // A scope of its own keeps what a job puts into an AsyncLocalStorage from the next job.
      outcome = outcomeOf(
        await new AsyncResource("rotamq.Job").runInAsyncScope(this.#handler, undefined, delivery.job),
      );
    } catch (error) {
      outcome = { failed: true, value: error };
    }
    this.running.delete(delivery);
    this.#remove(delivery);
    // A handler that sees the signal may simply return, with its work half done.
    if (delivery.timedOut) outcome = { failed: true, value: new Retry(this.#tooLong()) };
    const result = !outcome.failed ? "done" : outcome.value instanceof Dead ? "dead" : "retried";
    this.#totals[delivery.released ? "abandoned" : result]++;
    if (!delivery.released) delivery.ended(delivery, outcome);
    this.#schedule();
  }
}

module.exports = { STOP_GRACE, Dispatcher };
