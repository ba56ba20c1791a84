import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import {
  button,
  card,
  checkLayout,
  column,
  confirm,
  eventually,
  field,
  link,
  open,
  page,
  property,
  see,
  stat,
} from "../support/page.js";

test("shows lag, blocked keys and dead letters, and pauses, redrives and seeks", async (t) => {
  await api("POST", "/streams", { name: "orders", topics: ["orders/#"], key: "topic-level:2" });
  await api("POST", "/streams/orders/subscriptions", {
    share: "billing",
    filter: "orders/#",
    type: "key_shared",
    "on-reject": "dead_letter",
    "dead-letter-topic": "dead/orders",
  });
  for (const key of ["invalid", "stuck", "stuck"])
    await api("POST", "/publish", { topic: `orders/${key}`, payload: `${key} order` });
  const customHandleAcks = (topic, _payload, _packet, answer) => topic === "orders/invalid" && answer(0x80);
  const consumer = await connect(t, "biller", { customHandleAcks });
  consumer.subscribe("$share/billing/orders/#", { qos: 1 });

  await open("streams");
  await eventually(() => column("Dead letters"), ["1"]);
  await checkLayout("streams");
  await page.getByLabel("Search streams").fill("invoices");
  await see("No matches");
  await page.getByLabel("Search streams").fill("ORD");
  await link("orders").click();
  await eventually(() => column("Key"), ["invalid", "stuck", "stuck"]);
  await checkLayout("stream");
  await link("billing").click();
  await eventually(() => stat("Lag"), "2");
  await eventually(() => column("Key", card("Oldest blocked keys")), ["stuck"]);
  await see("invalid order", card("Dead letters"));
  await checkLayout("subscription");
  await button("dead/orders").click();
  await see("orders/invalid", page.getByRole("dialog"));
  await checkLayout("message");
  await page.keyboard.press("Escape");

  await confirm("Pause");
  await button("Resume").waitFor();
  await confirm("Redrive");
  await eventually(() => stat("Lag"), "3");
  await confirm("Seek", { Position: "latest" });
  await eventually(() => stat("Lag"), "0");
});

test("creates, edits and deletes a stream, and keeps the input after a refusal", async () => {
  await open("streams");
  await button("Create stream").click();
  await field("Name").fill("audit");
  await field("Topics").fill("audit/#/x");
  await field("Partitions").fill("3");
  await field("Maximum age").fill(" 7d ");
  await button("Create stream", page.getByRole("dialog")).click();
  await see("is not a topic filter", page.getByRole("dialog"));
  await checkLayout("create-stream");
  await field("Topics").fill("audit/#\n\n logins/+ \n");
  await button("Create stream", page.getByRole("dialog")).click();
  await eventually(() => property("Maximum age"), "7d");

  await confirm("Edit options", { "Maximum messages": "900", "Until acknowledged": true }, { submit: "Save" });
  const { topics, partitions, retention } = await api("GET", "/streams/audit");
  assert.deepEqual([topics, partitions], [["audit/#", "logins/+"], 3]);
  assert.deepEqual(retention, { "max-age": "7d", "max-bytes": "0", "max-messages": 900, "until-acknowledged": true });
  await confirm("Delete stream");
  assert.equal((await api("GET", "/streams?search=audit")).total, 0);
});
