// The workers of scripts/measure failing-pool, whose jobs all fail: failing-pool.js PORT WORKERS SLOTS
// It answers each line of its input with "LINE: WORKERS_JOINED KEYS_TRIED ATTEMPTS".
import { createInterface } from "node:readline";
import { work } from "../../clients/node/src/index.js";

const [port, workers, concurrency] = process.argv.slice(2).map(Number);
const tried = new Set();
let joined = 0;
let attempts = 0;

/** @param {{ topic: string }} job */
function fail(job) {
  tried.add(job.topic);
  attempts++;
  throw new Error("the database is down");
}

const logger = {
  info: (/** @type {string} */ line) => (joined += Number(line.startsWith("working on"))),
  warn() {},
};
for (let worker = 0; worker < workers; worker++) {
  void work("pool", fail, { broker: `127.0.0.1:${port}`, concurrency, logger });
}
for await (const line of createInterface({ input: process.stdin })) {
  console.log(`${line}: ${joined} ${tried.size} ${attempts}`);
}
