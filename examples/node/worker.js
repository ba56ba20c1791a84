// A worker for a durable group: node worker.js GROUP [HOST:PORT]
import { work } from "rotamq";

/** With --affinity none, a key's next job may go to another worker: keep its state in a database. */
async function handle(/** @type {import("rotamq").Job} */ job) {
  console.log("%j %j", job.topic, job.payload.toString()); // Your job. Throw to have it retried.
}

await work(process.argv[2], handle, { broker: process.argv[3], concurrency: 8 });
