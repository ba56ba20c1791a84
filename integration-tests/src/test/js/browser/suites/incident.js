// An operator's whole job, through the page alone: only devices and workers act from outside, over MQTT.
import assert from "node:assert/strict";
import { test } from "node:test";
import { connect } from "../support/broker.js";
import {
  button,
  card,
  checkLayout,
  column,
  confirm,
  eventually,
  field,
  link,
  page,
  property,
  see,
  stat,
  tab,
} from "../support/page.js";
import { startWorker, visit } from "./incident-begins.js";

const row = (name, scope) => scope.getByRole("row", { name });

async function findMessagesOfOneDevice() {
  const results = card("Find messages");
  await visit("Groups");
  await link("alarms").click();
  await link("Stream alarms").click();
  await field("Key").fill("pump-2");
  await button("Find").click();
  await see("Found 3 messages in all");
  await eventually(() => column("Payload", results), ["pump-2 off", "pump-2 high", "pump-2 low"]);
  await checkLayout("search");

  // A time as the page shows it, east of UTC, selects the same instant.
  const first = (await column("Stored", results)).at(-1);
  await field("From").fill(first);
  await field("Key").fill("");
  await field("Topic").fill("site/pump-3/#");
  await button("Find").click();
  await eventually(() => column("Key", results), ["pump-3", "pump-3", "pump-3"]);
  await field("From").fill("yesterday-ish");
  await button("Find").click();
  await see("yesterday-ish", results.locator(".notice.bad"));
}

async function findHungWorker() {
  await visit("Overview");
  await see("2 dead letters", row("alarms", card("Needs attention")));
  const stuck = row("Stuck job", card("Needs attention"));
  await stuck.waitFor();
  await checkLayout("attention");
  await stuck.getByRole("link").click();
  await see("Stuck", row("hung", card("Workers")));
  await checkLayout("durable-group");
  await tab("Jobs").click();
  await row("on hung", card("Jobs")).getByRole("button").click();
  await see("pump-0 low", page.getByRole("dialog"));
  await page.keyboard.press("Escape");
  await link("hung").click();
  await confirm("Disconnect");
}

test("finds a device's messages and a hung worker, redrives, and changes the type", async (t) => {
  const devices = await connect(t, "gateway");
  const report = (device, text) => devices.publishAsync(`site/${device}/alarm`, `${device} ${text}`, { qos: 1 });
  let repaired = false;
  const first = await startWorker(t, "first", (job) => (job.endsWith("garbled") && !repaired ? 0x80 : 0));
  for (const text of ["low", "high", "off"]) for (const n of [1, 2, 3, 4]) await report(`pump-${n}`, text);
  for (const device of ["pump-5", "pump-6"]) await report(device, "garbled");
  await findMessagesOfOneDevice();
  await findHungWorker();
  await eventually(() => first.includes("pump-0 low"), true);

  repaired = true;
  await visit("Groups");
  await link("alarms").click();
  await tab("Dead letters").click();
  await confirm("Redrive", {}, { scope: row("pump-5", card("Dead letters")) });
  await eventually(() => column("Payload", card("Dead letters")), ["pump-6 garbled"]);
  await eventually(() => first.filter((job) => job === "pump-5 garbled").length, 2);
  await tab("Overview").click();
  await eventually(() => stat("Dead letters"), "1");
  await tab("Options").click();

  const second = await startWorker(t, "second", () => 0);
  const workersOf = async (device) => {
    await Promise.all(Array.from({ length: 20 }, (_, i) => report(device, i)));
    const counts = () => [first, second].map((jobs) => jobs.filter((job) => job.startsWith(device)).length);
    await eventually(counts, ([a, b]) => a + b === 20);
    return counts().filter(Boolean).length;
  };
  assert.equal(await workersOf("pump-7"), 2);
  await confirm("Edit options", { Type: "key_shared" }, { submit: "Save" });
  await eventually(() => property("Type"), "key_shared");
  assert.equal(await workersOf("pump-8"), 1);
  assert.equal(await property("On rejection"), "dead_letter");
});
