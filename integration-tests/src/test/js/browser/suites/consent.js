import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { action, button, confirm, eventually, field, open, page, see, tab } from "../support/page.js";

const backlog = async (share) => (await api("GET", `/group?share=${share}`)).waiting.messages;

async function publish(share, first, end) {
  for (let i = first; i < end; i++) await api("POST", "/publish", { topic: `${share}/${i}`, payload: "{}", qos: 1 });
}

/** Opens a dialog, and waits until it says that. */
async function ask(label, told) {
  await (await action(label)).click();
  await see(told, page.getByRole("dialog"));
  return page.getByRole("dialog");
}

test("says what becomes of kept jobs before a shorter time, a new key or a deletion", async (t) => {
  await api("POST", "/groups", { share: "kept", filter: "kept/#", key: "topic", keep: "7d" });
  const worker = await connect(t, "keeper");
  await worker.subscribeAsync("$share/kept/kept/#", { qos: 1 });
  await publish("kept", 0, 3);
  await eventually(() => backlog("kept"), 0);
  await worker.endAsync();
  await open("group", { share: "kept" });

  const dialog = await ask("Edit options", "A change applies");
  for (const section of await dialog.locator("summary").all()) await section.click();
  await dialog.locator("[name=keep]").fill("14");
  await button("Save", dialog).click();
  await see("has no unit", dialog);
  await dialog.locator("[name=keep]").fill("1ms");
  await button("Save", dialog).click();
  await see("This gives up 3 finished jobs", dialog);
  await page.keyboard.press("Escape");

  await ask("Change key or filter", "The change applies");
  await field("Keep order by").fill("client-id");
  await button("Change", dialog).click();
  await see("This gives up the replay of 3 finished jobs", dialog);
  await page.keyboard.press("Escape");
  const { settings } = await api("GET", "/group?share=kept");
  assert.deepEqual([settings.keep, settings.key], ["7d", "topic"]);

  await ask("Delete group", "This gives up 3 finished jobs");
  await button("Delete group", dialog).click();
  await see("Group deleted.");
});

test("purges only the backlog that it has shown, and asks again before it deletes more", async () => {
  await api("POST", "/groups", { share: "grows", filter: "grows/#" });
  await publish("grows", 0, 7);
  await open("group", { share: "grows" });

  const dialog = await ask("Purge backlog", "This gives up 7 unfinished jobs");
  await publish("grows", 7, 12);
  await button("Purge backlog", dialog).click();
  await see("Purged 7 messages.");
  assert.equal(await backlog("grows"), 5);

  await ask("Delete group", "This gives up 5 unfinished jobs");
  await publish("grows", 12, 13);
  await button("Delete group", dialog).click();
  await see("There is more by now. This gives up 6 unfinished jobs", dialog);
  await button("Delete group", dialog).click();
  await eventually(async () => (await api("GET", "/streams?search=grows")).total, 0);
});

test("counts a key again after a failed request", async () => {
  await api("POST", "/groups", { share: "flaky", filter: "flaky/#", key: "topic" });
  await publish("flaky", 0, 1);
  await open("stream", { stream: "flaky" });
  const dialog = await ask("Purge a key", "Removes the messages");
  await dialog.getByLabel("Key", { exact: true }).fill("flaky/0");
  await page.route("**/purge*", (route) => route.fulfill({ body: "not JSON" }), { times: 1 });
  await button("Purge", dialog).click();
  await dialog.locator(".notice.bad").waitFor();

  await button("Purge", dialog).click();
  await see("This gives up 1 message and 0 dead letters.", dialog);
  assert.equal(await backlog("flaky"), 1);
  await button("Purge", dialog).click();
  await see("Purged 1 message");
  await api("DELETE", "/group?share=flaky");
});

test("skips only the failing jobs that it has shown, and marks a group that only has dead letters", async (t) => {
  const options = { key: "topic", "retry-delay": "1h", "max-retry-delay": "1h", "on-reject": "redeliver" };
  await api("POST", "/groups", { share: "fails", filter: "fails/#", ...options });
  const worker = await connect(t, "failer", { customHandleAcks: (_topic, _payload, _packet, answer) => answer(0x80) });
  await worker.subscribeAsync("$share/fails/fails/#", { qos: 1 });
  const failing = async () => (await api("GET", "/group/jobs?share=fails")).counts.failing;
  await publish("fails", 0, 1);
  await eventually(failing, 1);
  await open("group", { share: "fails" });
  await tab("Jobs").click();

  const dialog = await ask("Skip all", "This gives up 1 failing job");
  await publish("fails", 1, 5);
  await eventually(failing, 5);
  await button("Skip all", dialog).click();
  await see("Skipped 1 job.");
  await eventually(failing, 4);

  await worker.endAsync();
  await confirm("Delete group");
  await open("groups", { search: "fails" });
  await see("deleted", page.getByRole("row", { name: "fails" }));
  await api("POST", "/group/dead-letters/discard?share=fails", { all: true });
});
