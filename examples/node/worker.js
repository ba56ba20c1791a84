// A worker for a durable group: node worker.js mqtt://HOST:PORT '$share/shipping/parcels/#'
import mqtt from "mqtt";

const concurrency = 8;
const [url, group] = process.argv.slice(2);
const client = mqtt.connect(url, {
  protocolVersion: 5,
  resubscribe: false,
  properties: { receiveMaximum: concurrency },
});

/** @type {(topic: string, payload: Buffer) => Promise<void>} */
const handle = async (topic, payload) => {
  console.log(topic, payload.toString()); // Your job. Throw to have it retried. Do not block the event loop.
};

client.on("message", async (topic, payload, { properties }) => {
  /** The broker's value is the last of its name. @param {string} name */
  const property = (name) => [properties?.userProperties?.[name] ?? []].flat().at(-1);
  /** @param {string} verb */
  const settle = (verb) => client.publish(String(property("rotamq-settle")), verb);
  const extension = setInterval(settle, Number(property("ack-timeout-ms") ?? 60_000) / 3, "extend");
  try {
    await handle(topic, payload);
    settle("done");
  } catch (error) {
    console.error("%j failed:", topic, error);
    settle("retry");
  } finally {
    clearInterval(extension);
  }
});

// A rejection here, such as the refusal of a group that is not durable, ends the process.
client.on("connect", async ({ properties }) => {
  if (!properties?.userProperties?.["rotamq-settle"]) throw new Error("no explicit settlement at this broker");
  await client
    .subscribeAsync(group, { qos: 1, properties: { userProperties: { settle: "explicit" } } })
    .catch((error) => {
      throw new Error(error.packet?.properties?.reasonString ?? error.message);
    });
});
client.on("error", (error) => console.error(error.message));
