// One connection from CONNECT to its end: finds the group, works in it, and leaves at no cost to its jobs.
const { setTimeout: sleep } = require("node:timers/promises");
const { Connection, refusalOf } = require("./connection.js");
const { Lost, Refused } = require("./errors.js");
const { Settlements } = require("./settlements.js");
const { printable } = require("./text.js");

/** @import { IPublishPacket } from "mqtt" */
/** @import { Answer } from "./connection.js" */
/** @import { Dispatcher } from "./dispatcher.js" */
/** @import { Address, Settings } from "./settings.js" */

const TICK = 100;

const LOOKUP_TOPIC = "$SYS/group";
const HANDSHAKE_MILLIS = 20_000;
const REFRESH_MILLIS = 5000;
const NOT_AUTHORIZED = 0x87;

class Session {
  joined = false;
  #settings;
  #dispatcher;
  #filter = "";
  /** Jobs may come before the SUBACK, which says how they are ordered. @type {IPublishPacket[]} */
  #early = [];

  /** @param {Settings} settings @param {Dispatcher} dispatcher */
  constructor(settings, dispatcher) {
    this.#settings = settings;
    this.#dispatcher = dispatcher;
    /** @type {Connection} */
    this.connection = new Connection(
      settings,
      (packet) => (this.joined ? this.settlements.received(packet) : this.#early.push(packet)),
      () => this.settlements.releaseAll(),
    );
    this.settlements = new Settlements(settings, this.connection, dispatcher);
  }

  /** Resolves when the worker has stopped and left; otherwise rejects with a Lost. @param {Address} address */
  async run(address) {
    const handshake = setTimeout(() => this.connection.close(new Lost("the broker does not answer")), HANDSHAKE_MILLIS);
    try {
      await this.#join(address).finally(() => clearTimeout(handshake));
      await this.#work();
      await this.#leave();
    } finally {
      this.connection.close(new Lost("stopped"));
    }
  }

  /** From the SUBSCRIBE on. To drop the connection would then cost a job an attempt. */
  mayHaveJobs() {
    return this.#filter !== "";
  }

  /** @param {Address} address */
  async #join(address) {
    const { concurrency, prefetch, group, clientId, log } = this.#settings;
    const connack = await this.connection.open(address, {
      "rotamq-settle": "explicit",
      "rotamq-concurrency": String(concurrency),
      "rotamq-prefetch": String(prefetch),
    });
    if (connack.properties["rotamq-settle-groups"] !== "all") {
      throw new Refused("this broker is not RotaMQ: it does not offer explicit settlement");
    }
    const found = await this.#lookUp(group);
    if (!found.properties.group) throw this.#refusal(found);
    this.#filter = found.properties.group;
    const refusal = await this.#subscribe();
    if (refusal) throw refusal;
    this.connection.check();
    log.info(`working on ${printable(this.#filter)} at ${address.name} as ${printable(clientId)}`);
    this.joined = true;
    this.#early.splice(0).forEach((packet) => this.settlements.received(packet));
  }

  /** @param {string} group */
  #lookUp(group) {
    return this.connection.subscribe(LOOKUP_TOPIC, { "rotamq-find-group": group });
  }

  async #subscribe() {
    const { keyFilters } = this.#settings;
    const answer = await this.connection.subscribe(this.#filter, {
      settle: "explicit", // so a group that was deleted meanwhile is refused, and not formed as a plain one
      "rotamq-job": "details",
      "rotamq-describe": "group",
      ...(keyFilters.length > 0 && { "key-filter": keyFilters }),
    });
    if (answer.code >= 0x80) return this.#refusal(answer);
    if (answer.code === 0) return new Refused("the broker grants only QoS 0, at which a failure loses jobs");
    this.settlements.group = answer.properties;
  }

  /** @param {Answer} answer */
  #refusal(answer) {
    if (answer.code !== NOT_AUTHORIZED) return refusalOf(answer);
    const { group } = this.#settings;
    const topic = this.#filter || (group.startsWith("$share/") ? group : `$share/${group}/FILTER`);
    const rule = `rotamq acl add '${topic.replaceAll("'", "'\\''")}' --action subscribe --user USER`;
    return refusalOf(answer, `; the worker needs an access rule such as: ${rule} (see rotamq clients refusals)`);
  }

  /** Subscribes again now and then, to learn of a change of the group's options or of the access rules. */
  async #work() {
    let refreshed = performance.now();
    let refused = false;
    while (!this.#dispatcher.stopping) {
      await this.#pause();
      if (performance.now() - refreshed > REFRESH_MILLIS) {
        refreshed = performance.now();
        const refusal = await this.#subscribe();
        if (refusal instanceof Refused && this.settlements.unsettled.size === 0) throw refusal;
        if (refusal instanceof Refused && !refused)
          this.#settings.log.warn(`no further jobs: ${printable(refusal.message)}`);
        refused = refusal instanceof Refused;
      } else if (this.#settings.untilEmpty && this.settlements.unsettled.size === 0) {
        await this.#stopIfEmpty();
      }
    }
  }

  async #stopIfEmpty() {
    if ((await this.#lookUp(this.#filter)).properties["group-backlog"] !== "0") return this.#pause();
    this.#settings.log.info("the group has no unfinished job");
    this.#dispatcher.stop();
  }

  /** After UNSUBSCRIBE, the jobs that wait here go back without a failed attempt. */
  async #leave() {
    await this.connection.unsubscribe(this.#filter);
    this.settlements.returnWaiting();
    while (this.#dispatcher.running.size > 0 || this.settlements.replying > 0) await this.#pause();
    await this.connection.unsubscribe(LOOKUP_TOPIC); // its answer shows that the broker has read all results
    await this.connection.disconnect();
  }

  async #pause() {
    await sleep(TICK);
    this.connection.check();
  }
}

module.exports = { TICK, Session };
