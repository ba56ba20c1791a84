import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import {
  action,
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
  tab,
} from "../support/page.js";

test("creates a durable group; shows its backlog, blocked keys and dead letters; pauses, redrives and seeks", async (t) => {
  await api("POST", "/streams", { name: "orders", topics: ["orders/#"], key: "topic-level:2" });
  await open("groups");
  const options = {
    "Keep order by": "topic-level:2",
    "On rejection": "dead_letter",
    "Dead-letter topic": "dead/orders",
  };
  await confirm("Create durable group", { "Share name": "billing", "Topic filter": "orders/#", ...options });
  for (const key of ["invalid", "stuck", "stuck"])
    await api("POST", "/publish", { topic: `orders/${key}`, payload: `${key} order` });
  await open("overview");
  await see("No workers", card("Needs attention").getByRole("row", { name: "billing" }));
  const customHandleAcks = (topic, _payload, _packet, answer) => topic === "orders/invalid" && answer(0x80);
  const consumer = await connect(t, "biller", { customHandleAcks });
  consumer.subscribe("$share/billing/orders/#", { qos: 1 });

  await open("groups", { search: "billing" });
  await eventually(() => column("Dead letters"), ["1"]);
  await eventually(async () => [await column("Type"), await column("Backlog")], [["key_shareddurable"], ["2"]]);
  await open("streams");
  await checkLayout("streams");
  await page.getByLabel("Search streams").fill("invoices");
  await see("No matches");
  await page.getByLabel("Search streams").fill("ORD");
  await link("orders").click();
  await eventually(() => column("Key"), ["invalid", "stuck", "stuck"]);
  await checkLayout("stream");
  await link("billing").click();
  await eventually(() => stat("Backlog"), "2");
  await tab("Jobs").click();
  await see("1 job behind it", card("Jobs").getByRole("row", { name: "stuck" }));
  await tab("Dead letters").click();
  await button("orders/invalid").click();
  assert.equal(await property("Origin"), "stream orders, partition 0, offset 0");
  await checkLayout("message");
  await page.keyboard.press("Escape");

  await confirm("Pause");
  await button("Resume").waitFor();
  await confirm("Redrive all");
  await tab("Overview").click();
  await eventually(() => stat("Backlog"), "3");
  await confirm("Replay", { Since: "1h" }, { told: "This replays 1 finished job." });
  await see("Replaying 1 finished job.");
  await (await action("Seek")).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Position").fill("latest");
  await dialog.getByRole("button", { name: "Seek" }).click();
  await see("This gives up 4 unfinished jobs of group billing.");
  await dialog.getByRole("button", { name: "Seek" }).click();
  await eventually(() => stat("Backlog"), "0");
});

test("purges a key, and asks before it drops unfinished jobs", async () => {
  const dialog = page.getByRole("dialog");
  await open("stream", { stream: "orders" });
  await confirm(
    "Purge a key",
    { Key: "invalid" },
    { submit: "Purge", told: "This gives up 2 messages and 1 dead letter." },
  );
  await see("Purged 2 messages, with 0 unfinished jobs and 1 dead letter.");
  await eventually(() => column("Key"), ["stuck", "stuck"]);

  await api("POST", "/publish", { topic: "orders/late", payload: "late order" });
  await button("Purge a key").click();
  await dialog.getByLabel("Key", { exact: true }).fill("late");
  await button("Purge", dialog).click();
  await see("That drops 1 unfinished job of $share/billing/orders/#.");
  await button("Purge", dialog).click();
  await see("Purged 1 message, with 1 unfinished job and 0 dead letters.");
});

test("lists the keys that wait for a number, and skips a gap", async () => {
  await open("streams");
  const options = { Key: "topic-level:2", "Order by number in": "json:seq", "First number": "1", "Gap timeout": "1h" };
  await confirm("Create stream", { Name: "meters", Topics: "meters/#", ...options });
  await see("No key waits");
  for (const [key, seq] of [
    ["<b>m1", 1],
    ["<b>m1", 1],
    ["<b>m1", 4],
    ["<b>m1", 5],
    ["m2", "none"],
  ])
    await api("POST", "/publish", { topic: `meters/${key}`, payload: JSON.stringify({ seq }) });
  await eventually(() => column("Missing"), ["2–3"]);
  await see("<b>m1", card("Waiting keys"));
  await see("has rejected 0 late, 0 conflicting and 1 unreadable messages");
  await eventually(async () => [await stat("Repeats dropped"), await stat("Parked")], ["1", "2"]);
  await checkLayout("stream-gaps");

  await confirm("Skip gap");
  await see("No key waits");
  await eventually(() => stat("Gaps skipped"), "1");
  assert.equal((await api("GET", "/streams/meters")).messages, 3);
  for (const stream of ["meters", "meters-rejected"]) await api("DELETE", `/streams/${stream}?discard=true`);
});

test("older links to a durable group lead to its page", async () => {
  for (const view of ["subscription", "settings"]) {
    await open(view, { stream: "orders", share: "billing", filter: "orders/#" });
    await tab("Options").waitFor();
  }
});

test("marks a standby, discards a selection of dead letters and then all, and deletes the group", async (t) => {
  const group = { share: "archive", type: "failover", start: "latest" };
  await api("POST", "/streams/orders/subscriptions", {
    ...group,
    "on-reject": "dead_letter",
    "dead-letter-topic": "dead/archive",
  });
  for (const id of ["archiver-1", "archiver-2"]) {
    const worker = await connect(t, id, { customHandleAcks: (_topic, _payload, _packet, answer) => answer(0x80) });
    await worker.subscribeAsync("$share/archive/orders/#", { qos: 1 });
  }
  for (let i = 0; i < 23; i++) await api("POST", "/publish", { topic: "orders/old", payload: String(i) });
  await open("group", { share: "archive" });
  await eventually(async () => (await column("State")).sort(), ["Available", "Standby"]);
  await tab("Dead letters").click();
  await see("1–20 of 23");
  await button("Next").click();
  await eventually(() => column("Payload"), ["2", "1", "0"]);
  await page.getByRole("checkbox").first().check();
  await page.getByRole("checkbox").last().check();
  await confirm("Discard selected");
  await eventually(() => column("Payload"), ["1"]);
  await confirm("Discard all");
  await see("No dead letters");
  await confirm("Delete group");
  assert.equal((await api("GET", "/streams/orders/subscriptions?search=archive")).total, 0);
});

test("creates a durable group and its stream in one form, keeps the input after a refusal, and deletes both", async () => {
  await open("groups");
  await button("Create durable group").click();
  const dialog = page.getByRole("dialog");
  await field("Share name").fill("pool");
  await field("Topic filter").fill("renders/#/x");
  assert.ok(await field("Affinity").isHidden());
  await field("Keep order by").fill("json:scene.id");
  assert.equal(await field("Affinity").inputValue(), "none");
  await checkLayout("create-group");
  await button("Create durable group", dialog).click();
  await see("renders/#/x", dialog.locator(".notice.bad"));
  await field("Topic filter").fill("renders/#");
  await dialog.getByText("More options", { exact: true }).click();
  await field("Attempts").fill("3");
  await field("Maximum rate").fill("100/s");
  await field("Running jobs").fill("8");
  await dialog.getByText("Repeats and sequence numbers").click();
  assert.ok(await field("Numbers wrap at").isHidden());
  await field("Order by number in").fill("json:seq");
  await field("Numbers wrap at").fill("256");
  await checkLayout("create-group-options");
  await button("Create durable group", dialog).click();

  await see("rotamq work '$share/pool/renders/#' -- COMMAND");
  await api("POST", "/publish", { topic: "renders/a", payload: '{"seq": 0}' });
  await eventually(() => stat("Backlog"), "1");
  await tab("Options").click();
  const shown = ["Type", "Key", "Attempts", "Maximum rate", "Running jobs", "On rejection"].map((label) =>
    property(label),
  );
  assert.deepEqual(await Promise.all(shown), ["key_shared", "json:scene.id", "3", "100/s", "8", "redeliver"]);
  assert.equal(await property("Affinity"), "none");
  assert.equal(await property("Jobs per worker"), "the broker's default");
  await checkLayout("pool-options");
  assert.equal((await api("GET", "/group?share=pool")).settings["retry-for"], "0s");
  assert.equal((await api("GET", "/streams/pool")).sequence.modulus, 256);
  await open("overview");
  assert.doesNotMatch(await page.locator(".stats").textContent(), /0 B on disk/);
  await open("group", { share: "pool" });
  await confirm("Delete group");
  await api("DELETE", "/streams/pool-rejected");
  assert.equal((await api("GET", "/streams?search=pool")).total, 0);
});

test("proposes an affinity only for a group that keeps order per key", async () => {
  const choices = {
    keyless: {},
    standby: { "Keep order by": "topic", Type: "failover" },
    hashed: { "Keep order by": "topic", Affinity: "hash" },
  };
  for (const [share, options] of Object.entries(choices)) {
    await open("groups");
    await confirm("Create durable group", { "Share name": share, "Topic filter": `${share}/#`, ...options });
    assert.equal((await api("GET", `/group?share=${share}`)).settings.affinity, "hash");
    await api("DELETE", `/group?share=${share}`);
  }
});

test("changes a group's key and filter, and says what the change waits for", async () => {
  await api("POST", "/groups", { share: "rekey", filter: "rekey/#", key: "topic" });
  await api("POST", "/publish", { topic: "rekey/a", payload: "{}" });
  await open("group", { share: "rekey", filter: "rekey/#" });
  const entered = { "Keep order by": "json:id", "Topic filter": "rekey/+" };
  await confirm("Change key or filter", entered, { submit: "Change" });
  await see("The group is changing to the filter rekey/+ and the key json:id. It first finishes 1 job");
  await checkLayout("group-changing");

  await api("POST", "/group/seek?share=rekey", { to: "latest" });
  await see("$share/rekey/rekey/+", page.locator("main .tags"));
  await confirm("Delete group");
  assert.equal((await api("GET", "/streams?search=rekey")).total, 0);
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

test("a lower limit says how many unfinished jobs it gives up before it is saved", async (t) => {
  await api("POST", "/groups", { share: "lowered", filter: "lowered/#" });
  const device = await connect(t, "lowering");
  for (let i = 0; i < 5; i++) await device.publishAsync(`lowered/${i}`, "", { qos: 1 });
  await open("stream", { stream: "lowered" });
  await button("Edit options").click();
  await field("Maximum messages").fill("2");
  const dialog = page.getByRole("dialog");
  await button("Save", dialog).click();
  await see("This gives up 3 unfinished jobs of group lowered", dialog);
  assert.equal((await api("GET", "/streams/lowered")).retention["max-messages"], 0);
  await button("Save", dialog).click();
  await eventually(async () => (await api("GET", "/streams/lowered")).messages, 2);
  await api("DELETE", "/streams/lowered?discard=true");
});

test("a search stops at its bound, shows its progress, and continues", async (t) => {
  await api("POST", "/streams", { name: "meters", topics: ["meters/#"], partitions: 3, key: "topic" });
  const meter = await connect(t, "meters");
  for (let i = 0; i < 130; i++) await meter.publishAsync(`meters/${i}`, String(i), { qos: 1 });
  await open("stream", { stream: "meters", publisher: "meters" });
  await see(/Found 100 messages in the newest \d+ of 130/);
  await button("Continue").click();
  await see("Found 130 messages in all");
  assert.equal(new Set(await column("Payload", card("Find messages"))).size, 130);
});
