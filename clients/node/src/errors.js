// What a handler may throw, what the worker throws, and how a connection ends.
const MAX_DELAY = 24 * 3_600_000;

export class Retry extends Error {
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

export class Dead extends Error {
  name = "Dead";
}

export class WorkError extends Error {
  name = "WorkError";
}

/** The connection has ended, and another may work. */
export class Lost extends Error {}

/** Another will not work, unless someone changes the broker or the options. */
export class Refused extends Lost {}

/** Another client has connected with this identifier. */
export class TakenOver extends Lost {}
