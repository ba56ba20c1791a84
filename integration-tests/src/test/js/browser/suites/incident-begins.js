// The beginning of incident.js. The broker calls a job stuck after ten seconds, so other suites run meanwhile.
import { after, test } from "node:test";
import { connect } from "../support/broker.js";
import { confirm, eventually, link, page, property, tab } from "../support/page.js";

const SUBSCRIPTION = "$share/alarms/site/+/alarm";

export const visit = (section) =>
  page.getByRole("navigation", { name: "Views" }).getByRole("link", { name: section }).click();

/** `answer` gives a job's reason code, or undefined to hang. */
export async function startWorker(t, id, answer) {
  const jobs = [];
  const customHandleAcks = (_topic, payload, _packet, acknowledge) => {
    jobs.push(String(payload));
    const code = answer(String(payload));
    if (code !== undefined) acknowledge(code);
  };
  // MQTT.js reads no PINGRESP behind an unanswered job, and would close the connection.
  const client = await connect(t, id, { keepalive: 0, customHandleAcks, properties: { receiveMaximum: 1 } });
  await client.subscribeAsync(SUBSCRIPTION, { qos: 1 });
  return jobs;
}

const cleanups = [];
after(() => cleanups.forEach((cleanup) => cleanup()));

test("makes a group durable while its worker stays connected", async (t) => {
  const hung = await startWorker({ after: (cleanup) => cleanups.push(cleanup) }, "hung", () => undefined);
  await visit("Groups");
  await link("alarms").click();
  await confirm("Make durable", { Type: "shared", Partitions: "4", Key: "topic-level:2", "Maximum age": "7d" });
  await link("Stream alarms").waitFor();
  await confirm(
    "Edit options",
    { "On rejection": "dead_letter", "Dead-letter topic": "dead-letters/alarms" },
    { submit: "Save" },
  );
  await tab("Options").click();
  await eventually(() => property("On rejection"), "dead_letter");
  const device = await connect(t, "gateway");
  await device.publishAsync("site/pump-0/alarm", "pump-0 low", { qos: 1 });
  await eventually(() => hung, ["pump-0 low"]);
});
