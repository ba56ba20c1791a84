// A listener for SIGTERM or SIGINT takes their default action from the whole program. Here it is only put off.

/** @import { Logger } from "../index.js" */

/** @type {NodeJS.Signals[]} */
const SIGNALS = ["SIGTERM", "SIGINT"];
/** For the code that follows `await work()`. */
const CLEAN_UP_MILLIS = 5000;

/** All workers share one listener, so any other is the program's. @type {Set<() => void>} */
const stops = new Set();
/** The signal that would have ended the program. @type {NodeJS.Signals | undefined} */
let deferred;

/** @param {NodeJS.Signals} signal */
function listener(signal) {
  if (process.listenerCount(signal) === 1) deferred = signal;
  stops.forEach((stop) => stop());
}

/** @param {NodeJS.Signals} signal @param {Logger} log */
function raise(signal, log) {
  log.info(`the program has no listener for ${signal}, which now ends it`);
  process.kill(process.pid, signal);
}

/** Calls `stop` at either signal, until the returned function is called. @param {() => void} stop @param {Logger} log */
function onTermination(stop, log) {
  // In front, since a listener that was added with `once` no longer counts after its call.
  if (stops.size === 0) SIGNALS.forEach((signal) => process.prependListener(signal, listener));
  stops.add(stop);
  return () => {
    stops.delete(stop);
    if (stops.size > 0) return;
    SIGNALS.forEach((signal) => process.off(signal, listener));
    if (deferred) setTimeout(raise, CLEAN_UP_MILLIS, deferred, log).unref();
    deferred = undefined;
  };
}

exports.onTermination = onTermination;
