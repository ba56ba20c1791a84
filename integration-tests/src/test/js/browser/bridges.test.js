// Started by BridgeDashboardIT, whose broker has a bridge that works, and two to brokers that are down and full.
import assert from "node:assert/strict";
import { test } from "node:test";
import { connect } from "./support/broker.js";
import {
  card,
  checkLayout,
  column,
  confirm,
  eventually,
  link,
  open,
  page,
  property,
  see,
  stat,
} from "./support/page.js";

test("shows why a bridge is down, and what it has queued", async (t) => {
  const sensor = await connect(t, "sensor");
  for (let i = 0; i < 12; i++) await sensor.publishAsync("sensors/a", String(i), { qos: 1 });
  await sensor.publishAsync("sensors/<b>large", "x".repeat(2000), { qos: 1 });
  await page.goto(process.env.ADMIN_URL);
  await see("nothing listens at this address", card("Needs attention"));

  await open("bridges");
  await eventually(() => column("State"), ["Connecting", "Connected", "Connected"]);
  await eventually(() => column("Queued"), ["13", "0", "0"]);
  await checkLayout("bridges");
  await link("backup").click();
  await eventually(() => stat("Queued"), "13");
  assert.match(await property("Last error"), /nothing listens/);
  await checkLayout("bridge-down");
});

test("does not show the queue of a bridge that is down as a connected client", async () => {
  await open("overview");
  await eventually(() => stat("Connections"), "0");
  await open("clients", { search: "backup" });
  await eventually(async () => [await column("State"), await column("Address")], [["Queue of a bridge"], ["–"]]);
  for (const [view, query] of [["client", { id: "$bridge/backup" }], ["subscriptions"]]) {
    await open(view, query);
    await see("sensors/#");
    assert.doesNotMatch(await page.locator("main").textContent(), /127\.0\.0\.1:0|Connected|\$SYS\/bridges/);
  }
});

test("pauses a bridge, and discards its dead letter", async () => {
  await open("bridge", { bridge: "far" });
  await see("exceed the Maximum Packet Size", card("Dead letters"));
  assert.equal(await page.locator("main b").count(), 0);
  await checkLayout("bridge");
  await confirm("Discard all");
  await see("No dead letters");
  await confirm("Pause");
  await eventually(() => property("Connected"), "No");
  await confirm("Resume");
  await see("with MQTT 5.0");
});

test("shows a short session, and skips the message that holds up a bridge", async (t) => {
  const sensor = await connect(t, "alarm");
  await sensor.publishAsync("alarm", "on", { qos: 1 });
  await open("bridge", { bridge: "hub" });
  await see("keeps the bridge's session for only 1h");
  await see("holds up the others");
  await checkLayout("bridge-blocked");
  await confirm("Skip");
  await see("an operator has skipped it", card("Dead letters"));
});
