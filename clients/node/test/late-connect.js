// A worker behind a network that ends its first connection, and delays its second CONNECT: late-connect.js GROUP PORT
const { connect, createServer } = require("node:net");
const { work } = require("rotamq");

const [group, port] = process.argv.slice(2);
const stop = new AbortController();
/** @type {import("node:net").Socket[]} */
const connections = [];
/** @type {Buffer[]} */
const delayed = [];
let joins = 0;

const toBroker = () => connect(Number(port), "127.0.0.1").on("error", () => {});

const network = createServer((worker) => {
  worker.on("error", () => {});
  if (connections.push(worker) === 2) return void worker.on("data", (bytes) => delayed.push(Buffer.from(bytes)));
  const broker = toBroker();
  worker.on("close", () => broker.destroy());
  worker.pipe(broker).pipe(worker);
});

/** @param {string} message */
function info(message) {
  console.log(message);
  if (!message.startsWith("working on")) return;
  if (++joins === 2) toBroker().resume().write(Buffer.concat(delayed));
  if (joins === 3) stop.abort();
}

function handle() {
  connections[0].destroy();
  return "the answer";
}

network.unref().listen(0, "127.0.0.1", () => {
  const broker = `127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (network.address()).port}`;
  work(group, handle, { broker, reply: "replies/#", signal: stop.signal, logger: { info, warn: info } });
});
