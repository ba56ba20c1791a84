// Started by DashboardBrowserIT. In most tests somebody else changes what the page has loaded.
import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "./support/broker.js";
import {
  DESKTOP,
  LAPTOP,
  button,
  card,
  checkLayout,
  column,
  confirm,
  eventually,
  field,
  logIn,
  open,
  page,
  see,
} from "./support/page.js";

const dialog = page.getByRole("dialog");

test("a publisher's token is refused, and a reload still shows the form", async () => {
  await page.goto(process.env.ADMIN_URL);
  await logIn(process.env.PUBLISHER_TOKEN);
  await see("This token may only publish");
  await page.evaluate((token) => sessionStorage.setItem("rotamq.token", token), process.env.PUBLISHER_TOKEN);
  await page.reload();
  await logIn(process.env.ADMIN_TOKEN);
  await see("Nothing needs attention");
});

test("Topics shows as retained only what the broker holds", async () => {
  for (const topic of ["deleted", "kept"]) await api("POST", "/publish", { topic, payload: "old", retain: true });
  await open("topics");
  await eventually(() => column("Last value"), ["retainedold", "retainedold"]);
  await api("DELETE", "/retained/message?topic=deleted");
  await api("POST", "/publish", { topic: "kept", payload: "new", retain: true });
  await eventually(async () => [await column("Topic"), await column("Last value")], [["kept"], ["retainednew"]]);
});

test("a ban from a client's page takes its user or address, and says how many it disconnected", async (t) => {
  const clients = [
    await connect(t, "pump-1", { username: "pumps" }),
    await connect(t, "pump-2", { username: "pumps" }),
  ];
  const other = await connect(t, "valve", { username: "valves" });
  await open("client", { id: "pump-1" });
  await button("Ban").click();
  await field("Ban by").selectOption("address");
  assert.equal(await field("Value").inputValue(), "127.0.0.1");
  await field("Ban by").selectOption("user");
  await button("Ban", dialog).click();
  await see("Banned. Disconnected 2 clients.");
  await eventually(() => [...clients, other].map((each) => each.connected), [false, false, true]);
  await eventually(async () => [await column("Banned"), await column("Until")], [["pumps"], ["No end"]]);
  await confirm("Ban", { Value: "nobody" });
  await see("No connected client matches");
});

test("a device that is disconnected again and again needs attention", async (t) => {
  for (let i = 0; i < 5; i++) {
    const camera = await connect(t, "camera");
    // The header of a PUBLISH of 256 MiB, which MQTT.js itself would not send.
    camera.stream.write(Buffer.from([0x30, 0xff, 0xff, 0xff, 0x7f]));
    await eventually(() => camera.connected, false);
  }
  await open("overview");
  const row = card("Needs attention").getByRole("row", { name: "camera" });
  await see("It was disconnected 5 times for packet_too_large", row);
  await see("Raise limits.max-packet-size", row);
  await checkLayout("refused-client");
});

test("Settings follows another admin's change, and does not save over one", async () => {
  const strategy = (name) => page.locator(`input[name=strategy][value=${name}]`);
  await open("settings");
  await strategy("random").waitFor();
  await api("PATCH", "/sharing", { strategy: "random" });
  await eventually(() => strategy("random").isChecked(), true);

  await strategy("local").check();
  await api("PATCH", "/sharing", { strategy: "sticky" });
  await button("Save").click();
  await see("Not saved: somebody else has changed these settings");
  assert.ok(await strategy("sticky").isChecked());
  assert.equal((await api("GET", "/sharing")).strategy, "sticky");
  await strategy("local").check();
  await button("Save").click();
  await see("Saved and in force");
  assert.equal((await api("GET", "/sharing")).strategy, "local");
});

test("Explain without a client names the subscribers", async (t) => {
  await (await connect(t, "display")).subscribeAsync("hall/+");
  await open("explain", { topic: "hall/temp" });
  await eventually(() => column("Client", card("Subscribers")), ["display"]);
});

test("a purged key leaves the search, the partitions and the list of streams", async () => {
  await api("POST", "/streams", { name: "meters", topics: ["meters/#"], key: "topic-level:2" });
  for (const key of ["a", "b", "a"]) await api("POST", "/publish", { topic: `meters/${key}`, payload: key, qos: 1 });
  await open("stream", { stream: "meters", topic: "meters/#" });
  await eventually(() => column("Key", card("Find messages")), ["a", "b", "a"]);
  await confirm("Purge a key", { Key: "a" }, { submit: "Purge", told: "This gives up 2 messages" });
  await eventually(() => column("Key", card("Find messages")), ["b"]);
  await eventually(() => column("Messages", card("Partitions")), ["1"]);
  await open("streams");
  await eventually(() => column("Messages"), ["1"]);
});

const WORKERS = ["x2x9q", "m4k7p"].map((pod) => `ingest-worker-7d9f8b6c5d-${pod}`);
const TOPIC = "ingest/northern-warehouses/hall-seventeen/refrigeration/temperature";

/** Runs in the page. */
function isWhollyVisible(element) {
  return element.getBoundingClientRect().right <= element.closest(".table").getBoundingClientRect().right;
}

/** Runs in the page: what is drawn over the end of each name that is cut. */
function shownEnds(names) {
  const ends = names.map((name) => getComputedStyle(name, "::after")).filter((end) => parseFloat(end.height) > 0);
  return ends.map((end) => end.content.split('"')[1]).sort();
}

test("at 1280 px, long names keep their ends and buttons are whole", async (t) => {
  await api("POST", "/groups", { share: "ingest", filter: "ingest/#", type: "shared", "on-reject": "dead_letter" });
  for (const id of WORKERS) {
    const worker = await connect(t, id, { customHandleAcks: (_topic, _payload, _packet, answer) => answer(0x80) });
    await worker.subscribeAsync("$share/ingest/ingest/#", { qos: 1 });
  }
  for (const n of [1, 2])
    await api("POST", "/publish", { topic: TOPIC, payload: JSON.stringify({ n, unit: "degrees-celsius" }), qos: 1 });
  t.after(() => page.setViewportSize(DESKTOP));
  for (const [tab, list] of [
    ["overview", "Workers"],
    ["dead-letters", "Dead letters"],
  ]) {
    await page.setViewportSize(LAPTOP);
    await open("group", { share: "ingest", tab });
    await eventually(() => card(list).locator("tbody tr").count(), 2);
    assert.deepEqual(await card(list).locator("[data-end]").evaluateAll(shownEnds), ["…5d-m4k7p", "…5d-x2x9q"]);
    for (const each of await button("Discard").all()) assert.ok(await each.evaluate(isWhollyVisible));
    await checkLayout(`1280-${tab}`);
  }
});

test("redriving a dead letter that another admin has discarded is no success", async () => {
  await button("Redrive").first().click();
  await api("POST", "/group/dead-letters/discard?share=ingest&discard=true", { all: true });
  await button("Redrive", dialog).click();
  await dialog.locator(".notice.bad").waitFor();
  await button("Cancel", dialog).click();
});

test("a worker that has lost its connection is away while its lease lasts", async (t) => {
  await api("POST", "/groups", { share: "render", filter: "render/#", lease: "50s" });
  const properties = { userProperties: { "rotamq-lease": "0123456789abcdef" } };
  async function join(heartbeat) {
    const client = await connect(t, "gpu-3", { properties });
    await client.subscribeAsync("$share/render/render/#", { qos: 1 });
    return client.publish("$SYS/settle/heartbeat", `heartbeat ${heartbeat}`);
  }
  const worker = await join(1);
  await api("POST", "/publish", { topic: "render/1", qos: 1 });
  await eventually(() => worker.received.some(({ topic }) => topic === "render/1"), true);
  worker.stream.destroy();

  await open("group", { share: "render" });
  const away = card("Away workers");
  await eventually(async () => [await column("Worker", away), await column("Jobs", away)], [["gpu-3"], ["1"]]);
  assert.match((await column("Lease left", away))[0], /^\d+ s$/);
  await checkLayout("away");
  await join(2);
  await eventually(() => away.count(), 0);
});

// Last, because the first rule closes the broker.
test("moving a rule that another admin has removed does not bring it back", async () => {
  await api("POST", "/acl", { topic: "a/#", force: true });
  const { id } = await api("POST", "/acl", { topic: "b/#" });
  await open("rules");
  await button("Move up", page.getByRole("row", { name: "b/#" })).click();
  await api("DELETE", `/acl?rule=${id}`);
  await button("Move up", dialog).click();
  await see("there is no rule", dialog);
  assert.deepEqual(
    (await api("GET", "/acl")).items.map((rule) => rule.topic),
    ["a/#"],
  );
});
