// A worker for a durable group: node worker.js mqtt://HOST:PORT '$share/shipping/parcels/#'
import mqtt from "mqtt";

const [url, group] = process.argv.slice(2);
const receiveMaximum = 8; // jobs at once
const client = mqtt.connect(url, { protocolVersion: 5, resubscribe: false, properties: { receiveMaximum } });

/** @type {(topic: string, payload: Buffer) => Promise<void>} */
const handle = async (topic, payload) => {
  console.log(topic, payload.toString()); // Your job. Throw to have it retried. Do not block the event loop.
};

client.on("message", async (topic, payload, { properties }) => {
  /** The broker's value is the last of its name. @param {string} name */
  const property = (name) => [properties?.userProperties?.[name] ?? []].flat().at(-1);
  const settle = (/** @type {string} */ verb) => client.publish(String(property("rotamq-settle")), verb);
  const extension = setInterval(settle, Number(property("ack-timeout-ms") ?? 60_000) / 3, "extend");
  try {
    await handle(topic, payload);
    settle("done");
  } catch (error) {
    console.error("%j failed:", topic, error);
    settle("retry");
  }
  clearInterval(extension);
});

// An error here, such as the refusal of a group that is not durable, ends the process.
client.on("connect", ({ properties }) => {
  if (!properties?.userProperties?.["rotamq-settle"]) throw new Error("no explicit settlement at this broker");
  client.subscribe(group, { qos: 1, properties: { userProperties: { settle: "explicit" } } }, (error, _, suback) => {
    if (error) throw new Error(suback?.properties?.reasonString ?? error.message);
  });
});
client.on("error", (error) => console.error(error.message));
