// A worker process that reports each job to its parent and then acknowledges it.
import mqtt from "mqtt";

const JOB_MILLIS = 25;

const [url, clientId, filter] = process.argv.slice(2);
const client = await mqtt.connectAsync(url, { clientId, protocolVersion: 5, properties: { receiveMaximum: 5 } });
client.handleMessage = ({ payload }, acknowledge) =>
  setTimeout(() => process.send(String(payload), () => acknowledge()), JOB_MILLIS);
await client.subscribeAsync(filter, { qos: 1 });
process.on("disconnect", () => process.exit());
process.send("subscribed");
