import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { card, checkLayout, confirm, eventually, open, see } from "../support/page.js";

test("names the lost jobs of a group that has ended, with the fix, until they are dismissed", async (t) => {
  const group = "$share/<b>pool/lost/#";
  const worker = await connect(t, "last-worker", { customHandleAcks: () => {}, properties: { receiveMaximum: 1 } });
  await worker.subscribeAsync(group, { qos: 1 });
  const publisher = await connect(t, "job-source");
  for (let i = 0; i < 93; i++) await publisher.publishAsync("lost/job", String(i), { qos: 1 });
  worker.stream.destroy();
  await eventually(async () => (await api("GET", "/overview")).losses[0]?.messages, 93);

  await open("overview");
  const row = card("Needs attention").getByRole("row", { name: "Messages lost" });
  for (const text of [group, "93 acknowledged messages", "ended with its last session", "rotamq groups create"])
    await see(text, row);
  assert.equal(await row.locator("b").count(), 0);
  assert.deepEqual(await row.locator("code").allTextContents(), ["rotamq groups create"]);
  await checkLayout("losses");
  await confirm("Dismiss losses");
  await see("Nothing needs attention");
});
