import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { button, card, checkLayout, column, eventually, field, open, page, property, see } from "../support/page.js";

test("the test client shows a device's message and its own, and unsubscribes when it is left", async (t) => {
  const device = await connect(t, "probe");
  await device.subscribeAsync("probe/commands", { qos: 1 });
  await open("publish");
  await field("Topic filter").fill("$share/g/probe/#");
  await button("Subscribe").click();
  await see("would take jobs");
  await field("Topic filter").fill("probe/#");
  await button("Subscribe").click();
  await button("Unsubscribe").waitFor();
  await device.publishAsync("probe/state", "<b>on</b>", { qos: 1, properties: { contentType: "text/html" } });
  await field("Topic").fill("probe/commands");
  await field("Payload").fill("off");
  await button("Publish").click();
  await eventually(() => column("Payload", card("Received messages")), ["off", "<b>on</b>"]);
  await checkLayout("test-client");
  await button("probe/state").click();
  await eventually(() => property("Content type"), "text/html");
  await page.keyboard.press("Escape");

  await open("retained");
  await eventually(async () => (await api("GET", "/subscriptions?topic=probe/commands")).total, 1);
  await open("subscriptions", { topic: "probe/commands" });
  await eventually(() => column("Filter"), ["probe/commands"]);
  await field("Matching a topic").fill("");
  await see("probe");
  await checkLayout("subscriptions");
});

test("the cluster page shows a standalone broker's resources, and runs the doctor", async () => {
  await open("cluster");
  await see(/of \d+ cores?/, card("Resources"));
  await button("Run checks").click();
  await see(/\d+ of \d+ checks passed/, card("Doctor"));
  await checkLayout("doctor");
});
