import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { button, card, checkLayout, column, eventually, field, link, open, page, see } from "../support/page.js";

const tree = card("Topic tree");

test("the topic tree shows retained and live topics with their rates, and follows a value", async (t) => {
  const device = await connect(t, "boiler");
  await api("POST", "/publish", { topic: "plant/<b>name", payload: "<b>North", retain: true });
  t.after(() => api("DELETE", "/retained/message?topic=plant/<b>name"));
  let reading = 0;
  const timer = setInterval(() => device.publish("plant/line-2/temp", JSON.stringify({ n: reading++ })), 100);
  t.after(() => clearInterval(timer));
  await open("topics");
  await button("plant").click();
  await button("line-2").click();
  await button("temp").click();
  await eventually(() => column("Topic", tree), ["plant", "<b>name", "line-2", "temp"]);
  await see("<b>North", tree);
  assert.equal(await tree.locator("b").count(), 0);
  const value = () => card("Selected topic").locator("pre").textContent();
  const first = await value();
  assert.match(first, /^\{\n {2}"n": \d+\n\}$/);
  await eventually(value, (later) => later !== first);
  await eventually(
    () => column("Per second", tree),
    (rates) => Number(rates[3]) > 0 && rates[1] === "0",
  );
  await checkLayout("topics");

  await button("line-2").click();
  await link("Watch only this branch").click();
  await eventually(() => column("Topic", tree), ["plant", "line-2", "temp"]);
});

test("the topic tree counts what it has no room for, and refuses a bad filter", async (t) => {
  const fleet = await connect(t, "fleet");
  await open("topics", { filter: "+/fleet/#" });
  await fleet.publishAsync(`eu/fleet/${"x".repeat(600)}`, "", { qos: 1 });
  await open("topics", { filter: "+/fleet/#", open: "eu#eu/fleet#" });
  await see("Other topics", tree);
  await eventually(() => column("Messages", tree), ["1", "1", "1"]);
  await field("Topic filter").fill("a/#/b");
  await page.keyboard.press("Enter");
  await see("an MQTT topic filter", page.locator(".notice.bad"));
});
