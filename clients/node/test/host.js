// Programs that have a worker in them: host.js listens|ignores|thread GROUP BROKER
const { AsyncLocalStorage } = require("node:async_hooks");
const { execFile } = require("node:child_process");
const { existsSync } = require("node:fs");
const { createServer } = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const { promisify } = require("node:util");
const { Worker, isMainThread } = require("node:worker_threads");
const { work } = require("rotamq");

const [mode, group, broker] = process.argv.slice(2);
const tenant = new AsyncLocalStorage();

/** A job waits for a file named as its payload. @param {import("rotamq").Job} job */
async function handle(job) {
  const name = job.payload.toString();
  console.log(`start ${name}, tenant ${tenant.getStore()}`);
  tenant.enterWith(name);
  while (!existsSync(name)) await sleep(20);
  const { stdout } = await promisify(execFile)("echo", ["end", name]);
  console.log(stdout);
}

async function serve() {
  const server = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  /** @type {Promise<void>[]} */
  const workers = [];
  if (mode === "listens") {
    process.once("SIGTERM", async () => {
      await Promise.all(workers);
      // Longer than a program without a listener has.
      await sleep(6000);
      server.close(() => console.log("the server has closed"));
    });
  }
  // More than Node.js allows listeners for one event without a warning.
  for (let i = 0; i < 11; i++) workers.push(work(group, handle, { broker }));
  await Promise.all(workers);
  console.log("cleaned up");
}

if (mode !== "thread") serve();
else if (isMainThread) new Worker(__filename, { argv: process.argv.slice(2) });
else work(group, handle, { broker, untilEmpty: true });
