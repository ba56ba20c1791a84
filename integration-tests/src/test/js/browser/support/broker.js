// Clients of the broker under test. Each ends with the test `t` that created it.
import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import mqtt from "mqtt";

const { ADMIN_URL, ADMIN_TOKEN, MQTT_URL } = process.env;

export async function api(method, path, body) {
  const headers = { Authorization: `Bearer ${ADMIN_TOKEN}`, "Content-Type": "application/json" };
  const response = await fetch(`${ADMIN_URL}/api/v1${path}`, { method, headers, body: JSON.stringify(body) });
  const answer = await response.json();
  assert.ok(response.ok, answer.detail);
  return answer;
}

/** An MQTT 5 client that collects its PUBLISH packets in `received`. */
export async function connect(t, clientId, options) {
  const client = await mqtt.connectAsync(MQTT_URL, { clientId, protocolVersion: 5, reconnectPeriod: 0, ...options });
  client.received = [];
  client.on("message", (_topic, _payload, packet) => client.received.push(packet));
  t.after(() => client.end(true));
  return client;
}

/** A worker process; `done` collects the payloads that it has processed. */
export async function startWorker(t, clientId, filter) {
  const worker = fork(new URL("worker.js", import.meta.url), [MQTT_URL, clientId, filter], { execArgv: [] });
  t.after(() => worker.kill("SIGKILL"));
  await once(worker, "message", { signal: AbortSignal.timeout(60_000) });
  worker.done = [];
  worker.on("message", (payload) => worker.done.push(payload));
  return worker;
}
