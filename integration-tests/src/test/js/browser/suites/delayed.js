import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { card, checkLayout, column, confirm, eventually, field, open, see } from "../support/page.js";

test("lists delayed messages, and cancels one and those that match", async (t) => {
  await open("delayed");
  await see("No delayed messages");
  const publisher = await connect(t, "scheduler");
  await publisher.publishAsync("$delayed/3600/mail/<b>ann", "<i>reminder", { qos: 1 });
  await publisher.publishAsync("$delayed/7200/mail/bob", "reminder", { qos: 1 });
  for (const job of ["a", "b"]) await publisher.publishAsync(`$delayed/600/later/${job}`, job, { qos: 1 });

  await open("overview");
  await open("delayed");
  await eventually(() => column("Topic"), ["later/a", "later/b", "mail/<b>ann", "mail/bob"]);
  const list = card("Delayed messages");
  assert.equal(await list.locator("b, i").count(), 0);
  await checkLayout("delayed");
  await confirm("Cancel message", {}, { scope: list.getByRole("row", { name: "later/a" }) });
  await field("Topic filter").fill("mail/#");
  await field("Topic filter").press("Enter");
  await eventually(() => column("Topic"), ["mail/<b>ann", "mail/bob"]);
  await confirm("Cancel all matching");
  await see("No matches");

  const left = (await api("GET", "/delayed")).items;
  assert.deepEqual(
    left.map((message) => message.topic),
    ["later/b"],
  );
  await api("DELETE", "/delayed?all=true");
  await api("DELETE", "/streams/rotamq-delayed");
});
