// One connection from CONNECT to its end: finds the group, claims the jobs that run, and leaves at no cost to them.
const { setTimeout: sleep } = require("node:timers/promises");
const { Connection, refusalOf } = require("./connection.js");
const { Lost, Refused } = require("./errors.js");
const { printable } = require("./text.js");

/** @import { Answer } from "./connection.js" */
/** @import { Address, Settings } from "./settings.js" */
/** @import { Settlements } from "./settlements.js" */

const TICK = 100;

const LOOKUP_TOPIC = "$SYS/group";
const HANDSHAKE_MILLIS = 20_000;
const NOT_AUTHORIZED = 0x87;
const NO_ANSWER = "the broker does not answer";

/** For a shell. @param {string} text */
function quoted(text) {
  return /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

class Session {
  joined = false;
  /** It was given up without a CONNACK, so its CONNECT may yet reach the broker. */
  mayConnectLate = false;
  #isAccepted = false;
  #settings;
  #settlements;
  #filter = "";

  /** @param {Settings} settings @param {Settlements} settlements */
  constructor(settings, settlements) {
    this.#settings = settings;
    this.#settlements = settlements;
    this.connection = new Connection(
      settings,
      (packet) => settlements.received(packet),
      () => settlements.connectionEnded(),
    );
  }

  /**
   * Resolves when the worker has stopped and left; otherwise rejects with a Lost.
   * @param {Address} address @param {() => boolean} isOverdue whether a stop may wait no longer
   */
  async run(address, isOverdue) {
    const { lease } = this.#settlements;
    // A node that hangs must not use up the lease.
    const limit = lease.isValid() ? Math.min(lease.patience, HANDSHAKE_MILLIS) : HANDSHAKE_MILLIS;
    const handshake = setTimeout(() => {
      this.mayConnectLate = !this.#isAccepted;
      this.connection.close(new Lost(NO_ANSWER));
    }, limit);
    try {
      await this.#join(address).finally(() => clearTimeout(handshake));
      await this.#work();
      await this.#leave(isOverdue);
    } finally {
      this.connection.close(new Lost("stopped"));
    }
  }

  /** From the SUBSCRIBE on. To drop the connection would then make the group wait for the lease. */
  mayHaveLease() {
    return this.#filter !== "";
  }

  tick() {
    const { lease } = this.#settlements;
    if (this.connection.silence() >= lease.patience && lease.isAnswerOverdue())
      this.connection.close(new Lost(NO_ANSWER));
  }

  /** @param {Address} address */
  async #join(address) {
    const { concurrency, prefetch, group, clientId, log } = this.#settings;
    const connack = await this.connection.open(address, {
      "rotamq-settle": "explicit",
      "rotamq-lease": this.#settlements.lease.token,
      "rotamq-properties": "packed",
      "rotamq-concurrency": String(concurrency),
      "rotamq-prefetch": String(prefetch),
    });
    this.#isAccepted = true;
    if (connack.properties["rotamq-settle-groups"] !== "all") {
      throw new Refused("this broker is not RotaMQ: it does not offer explicit settlement");
    }
    if (connack.properties["rotamq-lease"] !== "1") {
      throw new Refused("this broker offers no leases: upgrade it, and every node of its cluster, to RotaMQ 2.0");
    }
    const found = await this.#lookUp(group);
    if (!found.properties.group) throw this.#refusal(found);
    this.#filter = found.properties.group;
    await this.#subscribe();
    this.connection.check();
    log.info(`working on ${printable(this.#filter)} at ${address.name} as ${printable(clientId)}`);
    this.joined = true;
    this.#settlements.claim(this.connection);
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
    if (answer.code >= 0x80) throw this.#refusal(answer);
    if (answer.code === 0) throw new Refused("the broker grants only QoS 0, at which a failure loses jobs");
    this.#settlements.messages.group = this.#filter.split("/")[1];
    this.#settlements.describeGroup((name) => answer.properties[name]);
    this.#checkWindow(Number(answer.properties["group-max-inflight"]));
    if (this.#settings.result && (answer.properties["group-keep-ms"] ?? "0") === "0") await this.#keepsNoResults();
  }

  /** @param {number} allowed */
  #checkWindow(allowed) {
    const { concurrency, window, group, log } = this.#settings;
    if (this.#settlements.lease.sent === 0 && allowed < concurrency) {
      const problem = `the group gives a worker ${allowed} jobs at a time, so fewer than ${concurrency} run at once`;
      log.warn(printable(`${problem}; for more, run: rotamq groups set ${quoted(group)} --max-inflight ${window}`));
    }
  }

  /** Later than at the start, someone has chosen that, and the jobs go on. */
  async #keepsNoResults() {
    const cure = `rotamq groups set ${quoted(this.#settings.group)} --keep 7d`;
    const problem = `the option result needs a group that keeps its finished jobs: ${cure}`;
    if (this.#settlements.lease.sent > 0) return this.#settings.log.warn(printable(problem));
    await this.connection.disconnect();
    throw new Refused(problem);
  }

  /** @param {Answer} answer */
  #refusal(answer) {
    if (answer.code !== NOT_AUTHORIZED) return refusalOf(answer);
    const { group } = this.#settings;
    const topic = this.#filter || (group.startsWith("$share/") ? group : `$share/${group}/FILTER`);
    const rule = `rotamq acl add ${quoted(topic)} --action subscribe --user USER`;
    return refusalOf(answer, `; the worker needs an access rule such as: ${rule} (see rotamq clients refusals)`);
  }

  async #work() {
    const { dispatcher, unsettled } = this.#settlements;
    while (!dispatcher.stopping) {
      await this.#pause();
      if (this.#settings.untilEmpty && unsettled.size === 0) await this.#stopIfEmpty();
    }
  }

  async #stopIfEmpty() {
    if ((await this.#lookUp(this.#filter)).properties["group-backlog"] !== "0") return this.#pause();
    this.#settings.log.info("the group has no unfinished job");
    this.#settlements.dispatcher.stop();
  }

  /** The heartbeats now say `leaving`, upon which the broker recalls the waiting jobs. @param {() => boolean} isOverdue */
  async #leave(isOverdue) {
    const settlements = this.#settlements;
    const { lease, results, dispatcher } = settlements;
    settlements.heartbeat();
    const leaving = lease.sent;
    while (!isOverdue() && (lease.answered < leaving || settlements.unfinished() > 0 || results.size > 0)) {
      await this.#pause();
      if (results.size > 0 && settlements.unfinished() === 0) settlements.heartbeat();
    }
    // A DISCONNECT ends the lease, and would let another worker overlap a handler that runs on.
    if (dispatcher.running.size === 0) await this.connection.disconnect();
  }

  async #pause() {
    await sleep(TICK);
    this.connection.check();
  }
}

exports.TICK = TICK;
exports.Session = Session;
