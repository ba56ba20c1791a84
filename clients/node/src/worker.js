// Keeps a connection to one of the brokers until it is stopped or refused.
const { setTimeout: sleep } = require("node:timers/promises");
const { Dispatcher, STOP_GRACE } = require("./dispatcher.js");
const { Lost, Refused, TakenOver, WorkError } = require("./errors.js");
const { Session, TICK } = require("./session.js");
const { Settings } = require("./settings.js");
const { onTermination } = require("./signals.js");
const { printable } = require("./text.js");

/** @import { Handler, Options } from "../index.js" */

const MAX_RECONNECT_MILLIS = 5000;

/** @param {string} group @param {Handler} handler @param {Options} [options] */
async function work(group, handler, options = {}) {
  if (typeof handler !== "function" || handler.constructor.name.endsWith("GeneratorFunction")) {
    throw new TypeError("handler: allowed is a function that takes a job, and does not yield");
  }
  if (handler.length > 1) {
    throw new TypeError("handler: it gets only the job and no callback; return a promise that settles with the job");
  }
  const settings = new Settings(group, options);
  const worker = new Worker(settings, handler);
  const removeListener = settings.signal ? undefined : onTermination(() => worker.stop(), settings.log);
  await worker.run().finally(removeListener);
}

class Worker {
  #settings;
  #dispatcher;
  /** @type {Session | undefined} */
  #session;
  #drainEnds = Infinity;
  /** The jobs that were running when the drain's time had passed. @type {number | undefined} */
  #unfinished;

  /** @param {Settings} settings @param {Handler} handler */
  constructor(settings, handler) {
    this.#settings = settings;
    this.#dispatcher = new Dispatcher(settings, handler, () => this.#session?.connection.batch());
  }

  stop() {
    this.#dispatcher.stop();
  }

  async run() {
    const { running } = this.#dispatcher;
    // One timer serves all deadlines, which is cheaper than two for each job.
    const timer = setInterval(() => this.#tick(), TICK);
    try {
      await this.#stayConnected();
      const givesUp = Math.min(performance.now(), this.#drainEnds) + STOP_GRACE;
      while (running.size > 0 && performance.now() < givesUp) await sleep(TICK);
    } finally {
      clearInterval(timer);
    }
    this.#settings.log.info(`stopped: ${this.#dispatcher.totals()}`);
    const unfinished = this.#unfinished || running.size;
    if (unfinished) {
      throw new WorkError(`stopped with unfinished jobs, which go back to the group: ${unfinished}; see drainTimeout`);
    }
  }

  async #stayConnected() {
    const { brokers, log } = this.#settings;
    const reported = new Set();
    let everJoined = false;
    let failures = 0;
    for (let next = 0; await this.#backOff(failures); next++) {
      const address = brokers[next % brokers.length];
      const started = performance.now();
      const session = (this.#session = new Session(this.#settings, this.#dispatcher));
      const end = await session.run(address).catch((error) => (error instanceof Lost ? error : Promise.reject(error)));
      if (!end) return;
      const cause = `${address.name}: ${printable(end.message)}`;
      everJoined ||= session.joined;
      if (end instanceof TakenOver) throw new WorkError(`${cause}; give each worker its own clientId`);
      // At the start a refusal is a mistake in the options; later the broker is being changed.
      if (end instanceof Refused && !everJoined) throw new WorkError(cause);
      if (session.joined) reported.clear();
      if (!reported.has(cause) && !this.#dispatcher.stopping) log.warn(`${cause}; trying again`);
      reported.add(cause);
      failures = session.joined && performance.now() - started > MAX_RECONNECT_MILLIS ? 0 : failures + 1;
    }
  }

  /**
   * All brokers are tried before each wait, which is randomised to spread a pool's reconnects. False at a stop.
   * @param {number} failures
   */
  async #backOff(failures) {
    const rounds = failures / this.#settings.brokers.length;
    const limit = rounds > 0 && Number.isInteger(rounds) ? Math.min(MAX_RECONNECT_MILLIS, 100 * 2 ** rounds) : 0;
    const until = performance.now() + (limit * (1 + Math.random())) / 2;
    while (performance.now() < until && !this.#dispatcher.stopping) await sleep(TICK);
    return !this.#dispatcher.stopping;
  }

  #tick() {
    this.#dispatcher.checkDeadlines();
    this.#session?.settlements.extend();
    if (this.#dispatcher.stopping) this.#continueDrain();
  }

  #continueDrain() {
    const now = performance.now();
    const { running } = this.#dispatcher;
    if (this.#drainEnds === Infinity) {
      this.#drainEnds = now + this.#settings.drainTimeout;
      this.#settings.log.info(`stopping; jobs still running: ${running.size}`);
    }
    if (now >= this.#drainEnds && this.#unfinished === undefined) {
      this.#unfinished = running.size;
      this.#dispatcher.release(running, "the worker stops, and its drainTimeout has passed");
    }
    // The connection stays until the jobs have stopped, so that no other worker overlaps them.
    if (!this.#session?.mayHaveJobs() || now >= this.#drainEnds + STOP_GRACE) {
      this.#session?.connection.close(new Lost("stopped"));
    }
  }
}

module.exports = { work };
