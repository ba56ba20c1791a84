import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import {
  card,
  checkLayout,
  column,
  confirm,
  eventually,
  field,
  link,
  open,
  property,
  see,
  stat,
} from "../support/page.js";

test("finds a client by its user, and shows its traffic, its refusal and why it left", async (t) => {
  const meter = await connect(t, "meter-7", { username: "plant-north", properties: { sessionExpiryInterval: 600 } });
  await meter.publishAsync("readings/7", "21.5", { qos: 1 });
  await api("PATCH", "/sharing?share=closed&filter=a", { enabled: false });
  t.after(() => api("DELETE", "/sharing?share=closed&filter=a"));
  await assert.rejects(meter.subscribeAsync("$share/closed/a"));
  await open("clients");
  await field("Search clients").fill("plant-n");
  await eventually(() => column("User"), ["plant-north"]);
  await eventually(() => column("Operation", card("Recent refusals")), ["subscribe"]);

  await link("meter-7").click();
  await see("Its SUBSCRIBE was refused");
  await eventually(() => stat("Published"), "1");
  assert.equal(await property("Login"), "A user name that nothing checked");
  assert.ok(Math.abs(Date.now() - Date.parse(await property("Connected"))) < 600_000);
  meter.stream.destroy();
  await see("tcp_closed", card("Connection"));
  await checkLayout("client-offline");
  await api("DELETE", "/client?id=meter-7");
});

test("bans a client from its page, and lifts the ban", async (t) => {
  const client = await connect(t, "noisy");
  await open("client", { id: "noisy" });
  await confirm("Ban", { Duration: "1h", Reason: "floods <b>alarms</b>" });
  await eventually(() => client.connected, false);
  await assert.rejects(connect(t, "noisy"), /banned/i);
  await see("floods <b>alarms</b>", card("Bans"));
  await checkLayout("bans");
  await confirm("Lift");
  assert.ok((await connect(t, "noisy")).connected);
});
