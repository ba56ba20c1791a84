// A worker on MQTT.js alone, which also works in a plain group: node bare-worker.js mqtt://HOST:PORT FILTER
import { randomBytes } from "node:crypto";
import mqtt from "mqtt";

const [url, group] = process.argv.slice(2);
const temporary = new Set([0x80, 0x88, 0x89, 0x97, 0x9c, 0x9d, 0x9f]); // reason codes that mean "not now"
const client = mqtt.connect(url, {
  protocolVersion: 5,
  clientId: `work-${randomBytes(8).toString("hex")}`,
  clean: false,
  resubscribe: false,
  reconnectOnConnackError: true,
  queueQoSZero: false, // a result counts only on the connection that got the job
  properties: {
    receiveMaximum: 8, // jobs at once; further ones stay in the group, for whichever worker is free
    // A job ends when this worker says so, and a plain group keeps its backlog until the next worker starts.
    userProperties: { "rotamq-settle": "explicit", "rotamq-keep-group": group },
  },
});

// With --affinity none, a key's next job may go to another worker: keep its state in a database.
/** @type {(topic: string, payload: Buffer) => Promise<void>} */
const handle = async (topic, payload) => {
  console.log(topic, payload.toString()); // Your job. Throw to have it retried. Do not block the event loop.
};

/** The error for the broker: at most 1 KiB, without the characters that MQTT discourages. @param {unknown} error */
const describe = (error) => {
  const text = String(error).replace(/[\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]/gu, " ");
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(1024));
  return { properties: { userProperties: { "rotamq-error": text.slice(0, read) || "unknown" } } };
};

client.on("message", async (topic, payload, { properties }) => {
  /** The broker's value is the last of its name. @param {string} name */
  const property = (name) => [properties?.userProperties?.[name] ?? []].flat().at(-1);
  const settleTopic = property("rotamq-settle"); // a message published at QoS 0 has none
  const settle = (/** @type {string} */ result, options = {}) =>
    settleTopic && client.publish(settleTopic, result, options, () => {});
  const extension = setInterval(settle, Number(property("ack-timeout-ms") ?? 60_000) / 3, "extend");
  try {
    await handle(topic, payload);
    settle("done");
  } catch (error) {
    console.error("%j failed:", topic, error);
    settle("retry", describe(error));
  }
  clearInterval(extension);
});

/** Running jobs end with the process, and the broker hands them out again. @param {string} reason */
const giveUp = (reason) => {
  console.error(reason);
  process.exit(1);
};

const subscribe = () =>
  client.subscribe(group, { qos: 1 }, (error, _, suback) => {
    const code = Number(suback?.granted[0]);
    const reason = suback?.properties?.reasonString ?? error?.message ?? `QoS ${code}`;
    if (!suback || code === 1) return; // without an answer, the next connection subscribes
    if (!temporary.has(code)) giveUp(`the broker refuses the subscription: ${reason}`);
    console.error(`${reason}; subscribing again`);
    setTimeout(() => client.connected && subscribe(), 2000);
  });

client.on("connect", ({ properties }) => {
  if (properties?.userProperties?.["rotamq-settle-groups"] !== "all") giveUp("no explicit settlement at this broker");
  subscribe();
});
client.on("error", (error) => {
  const refused = error instanceof mqtt.ErrorWithReasonCode && !temporary.has(error.code);
  (refused ? giveUp : console.error)(error.message);
});
process.on("beforeExit", () => giveUp("the connection has ended"));
