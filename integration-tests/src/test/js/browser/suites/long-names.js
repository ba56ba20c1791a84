import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { DESKTOP, PHONE, button, card, checkLayout, column, eventually, open, page, see } from "../support/page.js";

const SHARE = "temperature-readings-of-the-northern-warehouses";
const FILTER = "warehouses/north/+/refrigeration/temperature/readings";
const TOPIC = FILTER.replace("+", "hall-seventeen");
const WORKER = "temperature-consumer-deployment-7d9f8c6b5-x2x9q";
const RUNNER = "work-0123456789abcdef";

const focused = () => page.evaluate(() => document.activeElement.textContent);
const isOpen = () => button("More").getAttribute("aria-expanded");

test("long names are whole or end in an ellipsis, and a worker's unsettled job is running", async (t) => {
  const group = `/group?${new URLSearchParams({ share: SHARE, filter: FILTER })}`;
  await api("POST", "/groups", { share: SHARE, filter: FILTER, type: "shared" });
  t.after(() => api("DELETE", `${group}&discard=true`));
  const properties = { receiveMaximum: 1, userProperties: { "rotamq-settle": "explicit" } };
  for (const id of [WORKER, RUNNER]) {
    const worker = await connect(t, id, { username: "refrigeration-monitoring-service", properties });
    await worker.subscribeAsync(`$share/${SHARE}/${FILTER}`, { qos: 1 });
  }
  const trace = await api("POST", "/traces", { filter: FILTER });
  t.after(() => api("DELETE", `/traces/${trace.id}`));
  for (const payload of "abc") await api("POST", "/publish", { topic: TOPIC, payload, qos: 1 });

  await open("group", { share: SHARE });
  await eventually(() => column("Window"), ["1 / 1", "1 / 1"]);
  await eventually(() => column("State"), ["Working", "Working"]);
  const [runner, worker] = [RUNNER, WORKER].map((id) => card("Workers").getByTitle(id));
  assert.ok(await runner.evaluate((name) => name.scrollHeight === name.clientHeight), "the id is cut");
  assert.equal((await worker.boundingBox()).height, (await runner.boundingBox()).height);
  const views = [
    ["group", { share: SHARE }, WORKER],
    ["group", { share: SHARE, tab: "jobs" }, "hall-seventeen"],
    ["groups", { search: SHARE }, FILTER],
    ["streams", {}, FILTER],
    ["stream", { stream: SHARE }, TOPIC],
    ["clients", { search: "refrigeration" }, WORKER],
    ["client", { id: WORKER }, TOPIC],
    ["subscriptions", { topic: TOPIC }, WORKER],
    ["trace", { id: trace.id }, `${SHARE}/0/0`],
    ["explain", { topic: TOPIC }, WORKER],
  ];
  for (const [view, query, name] of views) {
    await open(view, query);
    await see(name, page.locator("td"));
    await checkLayout(`long-${query.tab ?? view}`);
  }
});

test("a group has two actions, and a menu that works by keyboard", async () => {
  await open("group", { share: "alarms" });
  const actions = page.locator(".heading .actions :is(a, button):visible");
  await eventually(() => actions.allTextContents(), ["Edit options", "Pause", "More"]);

  await button("More").press("Enter");
  const keys = { ArrowDown: "Change key or filter", Tab: "Replay", Home: "Trace", ArrowUp: "Delete group" };
  for (const [key, action] of Object.entries(keys)) {
    await page.keyboard.press(key);
    assert.equal(await focused(), action);
  }
  // By the second answer, the first has been rendered.
  for (let polls = 0; polls < 2; polls++) await page.waitForResponse(/\/api\/v1\/group\?/);
  assert.deepEqual([await isOpen(), await focused()], ["true", "Delete group"]);
  await page.keyboard.press("Enter");
  await button("Cancel").press("Enter");
  await eventually(async () => [await isOpen(), await focused()], ["false", "More"]);

  for (const leave of ["Escape", "Tab"]) {
    await button("More").press("ArrowUp");
    assert.equal(await isOpen(), "true");
    await page.keyboard.press(leave);
    assert.equal(await isOpen(), "false");
  }

  await page.setViewportSize(PHONE);
  await button("More").click();
  const { x, width } = await page.getByRole("group", { name: "More actions" }).boundingBox();
  assert.ok(x >= 0 && x + width <= PHONE.width);
  await page.getByRole("heading", { level: 1 }).click();
  assert.equal(await isOpen(), "false");
  await page.setViewportSize(DESKTOP);
});
