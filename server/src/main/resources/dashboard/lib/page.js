/** @import { Query } from "./url.js" */
import { request } from "./api.js";

/** @typedef {<T>(path: string, query?: Query) => Promise<T>} Get */
/** @typedef {{ unreachable: string[], error?: unknown }} LoadResult */

/** Two slow responses in a row stretch the interval, which bounds the load on a large or busy broker. */
const BACKOFF_FACTOR = 10;
const MAX_INTERVAL_MILLIS = 10_000;

/** One visit of a view: its parameters and its polling. */
export class Page {
  paused = false;
  #lifetime = new AbortController();
  #attempt = new AbortController();
  /** @type {(get: Get) => Promise<void>} */
  #load = async () => {};
  #interval = 0;
  #timer = 0;
  #lastDuration = 0;
  #report;

  /** @param {Record<string, string>} params @param {(result: LoadResult) => void} report */
  constructor(params, report) {
    this.params = params;
    this.#report = report;
  }

  /** Aborted when the user leaves the view. */
  get signal() {
    return this.#lifetime.signal;
  }

  get live() {
    return this.#interval > 0;
  }

  /**
   * Sets how the view loads and draws its data.
   * @param {number} interval milliseconds; 0 loads only at first and on `refresh`
   * @param {(get: Get) => Promise<void>} load
   */
  poll(interval, load) {
    this.#interval = interval;
    this.#load = load;
  }

  /** Loads now. A load in progress is aborted, so that an old response never overwrites a newer one. */
  refresh = async () => {
    this.#cancel();
    if (this.signal.aborted) return;
    const { signal } = (this.#attempt = new AbortController());
    const start = performance.now();
    /** @type {LoadResult} */
    const result = { unreachable: [] };
    try {
      await this.#load(async (path, query) => {
        const body = await request("GET", path, { query, signal });
        signal.throwIfAborted();
        // A node of an older release has no history, but its figures are in the view.
        if (!path.startsWith("/history")) result.unreachable.push(...(body.unreachable ?? []));
        return body;
      });
    } catch (error) {
      result.error = error;
    }
    if (signal.aborted) return;
    this.#report(result);
    const duration = performance.now() - start;
    if (this.live) this.#schedule(Math.min(duration, this.#lastDuration) * BACKOFF_FACTOR);
    this.#lastDuration = duration;
  };

  close() {
    this.#lifetime.abort();
    this.#cancel();
  }

  /** @param {number} backoff */
  #schedule(backoff) {
    const delay = Math.min(MAX_INTERVAL_MILLIS, Math.max(this.#interval, backoff));
    this.#timer = setTimeout(() => (this.paused || document.hidden ? this.#schedule(0) : this.refresh()), delay);
  }

  #cancel() {
    clearTimeout(this.#timer);
    this.#attempt.abort();
  }
}
