// Does instant jobs, and prints their rate, CPU and its memory: rate.js bare|package GROUP PORT JOBS
import mqtt from "mqtt";
import { work } from "../../clients/node/src/index.js";

const CONCURRENCY = Number(process.env.SLOTS ?? 64);
const [mode, group, port, jobs] = process.argv.slice(2);
const total = Number(jobs);
const warmUp = Math.floor(total / 10);
const half = Math.floor(total / 2);
const resident = () => Math.round(process.memoryUsage.rss() / 2 ** 20);
let done = 0;
let warm = { time: 0, cpu: process.cpuUsage() };
/** @type {number[]} */
const memory = [];

function count() {
  if (++done === warmUp) warm = { time: performance.now(), cpu: process.cpuUsage() };
  if (done === warmUp || done === half || done === total) memory.push(resident());
  if (done === total) {
    const { user, system } = process.cpuUsage(warm.cpu);
    const rate = ((total - warmUp) * 1000) / (performance.now() - warm.time);
    console.log([rate, (user + system) / (total - warmUp), ...memory].map(Math.round).join(" "));
  }
}

if (mode === "bare") {
  const userProperties = { "rotamq-settle": "explicit", "rotamq-concurrency": String(CONCURRENCY) };
  const client = mqtt.connect(`mqtt://127.0.0.1:${port}`, { protocolVersion: 5, properties: { userProperties } });
  /** @type {import("node:net").Socket} */ (client.stream).setNoDelay();
  client.subscribe(`$share/${group}/jobs/#`, { qos: 1 }).on("message", (_topic, _payload, { properties }) => {
    client.publish(String(properties?.userProperties?.["rotamq-settle"]), "done");
    count();
    if (done === total) client.end();
  });
} else {
  const logger = { info() {}, warn: console.error };
  await work(group, count, { broker: `127.0.0.1:${port}`, concurrency: CONCURRENCY, untilEmpty: true, logger });
}
