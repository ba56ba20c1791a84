import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { api, connect, startWorker } from "../support/broker.js";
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
  see,
  stat,
} from "../support/page.js";

const GROUP = { share: "thumbnails", filter: "images/+/uploaded" };

async function startFeed(t) {
  const publisher = await connect(t, "uploader");
  const feed = { sent: 0, stop: () => clearInterval(timer) };
  const timer = setInterval(() => publisher.publish("images/eu/uploaded", String(feed.sent++), { qos: 1 }), 40);
  t.after(feed.stop);
  return feed;
}

test("shows three workers sharing a feed, the redispatch after a kill, and a change of strategy", async (t) => {
  const names = ["worker-1", "worker-2", "worker-3"];
  const workers = await Promise.all(names.map((id) => startWorker(t, id, `$share/${GROUP.share}/${GROUP.filter}`)));
  const feed = await startFeed(t);
  const shares = async () => (await column("Share")).map(parseFloat).sort((a, b) => a - b);
  await open("overview");
  await eventually(
    () => stat("Sent / s"),
    (rate) => Number(rate) > 0,
  );
  await checkLayout("overview");
  await link(GROUP.share).click();
  await eventually(shares, (all) => all.length === 3 && all.every((share) => share > 25 && share < 42));

  // Frozen first, so that it dies with a full window.
  workers[2].kill("SIGSTOP");
  const frozen = `/group?${new URLSearchParams({ ...GROUP, search: "worker-3" })}`;
  await eventually(async () => (await api("GET", frozen)).members[0]["window-used"], 5);
  await see("5 / 5", page.getByRole("row", { name: "worker-3" }));
  await checkLayout("group");
  const trace = await api("POST", "/traces", { group: GROUP.share, "max-events": 20_000 });
  workers[2].kill("SIGKILL");
  await eventually(async () => (await column("Worker")).sort(), names.slice(0, 2));
  await eventually(() => stat("Redispatched"), "5");
  await open("trace", { id: trace.id });
  await field("show").selectOption("Second copies");
  await eventually(() => page.locator("td .badge", { hasText: "redispatch" }).count(), 5);
  await confirm("Stop");

  await open("group", GROUP);
  await button("Edit options").click();
  await checkLayout("group-options");
  const { backlog, ...settings } = (await api("GET", `/group?${new URLSearchParams(GROUP)}`)).settings;
  assert.deepEqual(
    (await page.locator("dialog [name]").evaluateAll((all) => all.map((each) => each.name))).sort(),
    [...Object.keys(settings), ...Object.keys(backlog).map((key) => `backlog.${key}`)]
      .filter((key) => key !== "paused")
      .sort(),
  );
  await page.keyboard.press("Escape");
  await confirm("Edit options", { Type: "sticky", "Initial sticky pick": "hash_clientid" }, { submit: "Save" });
  await eventually(shares, ([idle, busy]) => idle === 0 && busy > 90);
  assert.equal((await api("GET", `/sharing?${new URLSearchParams(GROUP)}`))["initial-pick"], "hash_clientid");
  await open("settings");
  await eventually(() => column("Strategy"), ["sticky"]);
  await checkLayout("settings");
  assert.equal((await api("GET", "/sharing")).strategy, "round_robin_per_group");
  feed.stop();
  await eventually(() => new Set(workers.flatMap((worker) => worker.done)).size, feed.sent);
});

test("traces and explains a duplicate", async (t) => {
  const filters = ["factory/+/temperature", "factory/device07/#", "$share/audit/factory/#"];
  const client = await connect(t, "dash");
  await client.subscribeAsync(filters[0], { qos: 1, properties: { subscriptionIdentifier: 7 } });
  await client.subscribeAsync(filters.slice(1), { qos: 1 });
  await open("client", { id: "dash" });
  await checkLayout("client");
  await link("Trace").click();
  await see("Recent traces");
  await checkLayout("traces");
  await button("Start trace").click();
  await see("No events");
  await api("POST", "/publish", { topic: "factory/device07/temperature", payload: "21.5" });
  await eventually(() => client.received.length, 2);
  await see("overlap", page.locator("td .badge"));
  await checkLayout("trace");
  const [download] = await Promise.all([page.waitForEvent("download"), button("Download JSON lines").click()]);
  const lines = (await readFile(await download.path(), "utf8")).trim().split("\n");
  assert.equal(lines.filter((line) => JSON.parse(line).type === "send").length, 2);

  await link("Explain").click();
  await eventually(() => column("Filter", card("Delivery 1")), filters.slice(0, 2));
  await eventually(async () => (await column("Identifier", card("Delivery 1")))[0], "7");
  await eventually(() => column("Outcome", card(`Group ${filters[2]}`)), ["chosen"]);
  assert.doesNotMatch(await page.locator("main").textContent(), /generation/i);
  await checkLayout("explain");
  await field("Topic").fill("factory/device08/temperature");
  await page.keyboard.press("Enter");
  await eventually(() => column("Filter", card("Delivery 1")), filters.slice(0, 1));
});
