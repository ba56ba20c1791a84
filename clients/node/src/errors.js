// What a handler may throw, what the worker throws, and how a connection ends.
const MAX_DELAY = 24 * 3_600_000;

/** Also one of another realm, as Node.js's own errors are under Jest. @param {unknown} value @returns {value is Error} */
function isError(value) {
  return value instanceof Error || Error.isError(value);
}

class Retry extends Error {
  name = "Retry";

  /** @param {string} [reason] @param {{ after?: number, cause?: unknown }} [options] */
  constructor(reason, options = {}) {
    const { after } = options;
    if (reason !== undefined && typeof reason !== "string") {
      throw new TypeError('the reason comes first, as in new Retry("busy", { after: 30_000 })');
    }
    if (after !== undefined && !(typeof after === "number" && after >= 0 && after <= MAX_DELAY)) {
      throw new TypeError(`after: ${after}; allowed: 0 to ${MAX_DELAY} milliseconds`);
    }
    super(reason, options);
    this.after = after;
  }
}

class Dead extends Error {
  name = "Dead";
}

class WorkError extends Error {
  name = "WorkError";
}

/** The connection has ended, and another may work. */
class Lost extends Error {}

/** Another will not work, unless someone changes the broker or the options. */
class Refused extends Lost {}

/** Another client has connected with this identifier. */
class TakenOver extends Lost {}

exports.isError = isError;
exports.Retry = Retry;
exports.Dead = Dead;
exports.WorkError = WorkError;
exports.Lost = Lost;
exports.Refused = Refused;
exports.TakenOver = TakenOver;
