import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { button, card, checkLayout, column, eventually, field, link, open, page, see, stat } from "../support/page.js";

const focused = () => page.evaluate(() => document.activeElement.value ?? document.activeElement.textContent);

test("pages and searches by keyboard, and keeps input and focus while rows change", async (t) => {
  const client = await connect(t, "tenants", { properties: { sessionExpiryInterval: 600 } });
  await client.subscribeAsync(
    Array.from({ length: 60 }, (_, i) => `$share/tenant-${i + 10}/tenant/${i + 10}`),
    { qos: 1 },
  );
  await client.endAsync();
  await open("groups", { sort: "backlog" });
  await button("Next").press("Enter");
  await see(/51–(6\d) of \1/);
  await page.keyboard.type("/tenant-2");
  await eventually(async () => (await column("Group")).length, 10);
  assert.equal(await focused(), "tenant-2");

  await link("tenant-25").focus();
  await api("POST", "/publish", { topic: "tenant/25" });
  await see("tenant-25", page.locator("tbody tr").first());
  assert.equal(await focused(), "tenant-25");
  await checkLayout("groups");
  await page.keyboard.press("Enter");
  await see("No workers", page.locator(".heading"));
  await page.goBack();
  assert.equal(await field("Search groups").inputValue(), "tenant-2");
});

test("patching gives any order of rows and keeps the focused one", async () => {
  const mismatches = await page.evaluate(async () => {
    const { h, patch } = await import("/dashboard/lib/dom.js");
    const list = document.body.appendChild(h("div"));
    let seed = 1;
    const random = (bound) => (seed = (seed * 48_271) % 2_147_483_647) % bound;
    const orders = Array.from({ length: 200 }, () => [
      ...new Set(Array.from({ length: 6 }, () => "abcdefg"[random(7)])),
    ]);
    const wrong = orders.filter((keys) => {
      const row = list.children[random(list.children.length)];
      row?.focus();
      patch(
        list,
        keys.map((key) => h("button", { "data-key": key }, key)),
      );
      return list.textContent !== keys.join("") || (keys.includes(row?.textContent) && document.activeElement !== row);
    });
    list.remove();
    return wrong;
  });
  assert.deepEqual(mismatches, []);
});

test("says when the broker does not respond, and recovers", async (t) => {
  t.after(() => page.context().setOffline(false));
  await open("overview");
  await page.context().setOffline(true);
  await see("The broker does not respond");
  await page.context().setOffline(false);
  await button("Live").waitFor();
  assert.equal(await page.locator(".notice.bad").count(), 0);
});

// A prepared response keeps this quick; cluster.test.js does the same with three real nodes.
test("names nodes that did not reply, and shows replication lag and a growing backlog", async (t) => {
  const replicas = [
    { node: "n1", state: "in-sync", lag: 0 },
    { node: "n3", state: "down", lag: 42 },
  ];
  const groups = [{ name: "slot-0", leader: "n1", term: 2, "under-replicated": true, replicas }];
  const replication = { replicas: 3, settled: false, "under-replicated": 1, leaderless: 0, nodes: [], groups };
  const json = { ...(await api("GET", "/cluster")), enabled: true, unreachable: ["n3"], replication };
  await page.route("**/api/v1/cluster", (route) => route.fulfill({ json }));
  t.after(() => page.unrouteAll());
  await open("cluster");
  await see("No reply from n3");
  await eventually(() => stat("Under-replicated"), "1");
  await eventually(async () => [await column("Leader"), await column("Lag (entries)")], [["n1"], ["42"]]);
  const growing = { items: [{ share: "mail", filter: "outbox", from: 10, to: 4000 }] };
  await page.route("**/api/v1/history/growing", (route) => route.fulfill({ json: growing }));
  await open("overview");
  await eventually(async () => (await column("Problem")).slice(0, 2), ["No reply", "Under-replicated"]);
  await see("grew from 10 to 4,000", card("Needs attention"));
});

test("names a certificate that ends soon, once for all its uses", async (t) => {
  const json = await api("GET", "/cluster");
  const [node] = json.nodes;
  const problem = { text: "The certificate CN=<b> in ca.pem expires at noon", fix: "Replace it." };
  node.certificates = [{ problem }, { problem }, { problem: null }];
  json.nodes.push({ ...node, node: "older", certificates: null });
  await page.route("**/api/v1/cluster", (route) => route.fulfill({ json }));
  t.after(() => page.unrouteAll());
  await open("overview");
  await see(`Node ${node.node}: ${problem.text}`, card("Needs attention"));
  await eventually(async () => (await column("Problem")).filter((each) => each === "Certificate"), ["Certificate"]);
});

test("names the node whose file differs", async (t) => {
  const json = await api("GET", "/cluster");
  const text = "Its admin tokens in /<b>/tokens differ from those of n1";
  json["file-problems"] = [{ node: "n2", file: "tokens", kind: "differs", text, fix: "Put it on every node." }];
  await page.route("**/api/v1/cluster", (route) => route.fulfill({ json }));
  t.after(() => page.unrouteAll());
  await open("overview");
  await see("File differs", card("Needs attention"));
  await see(`Node n2: ${text}`, card("Needs attention"));
  await see("Put it on every node.", card("Needs attention"));
});

test("says how many clients wait to connect, where and for what", async (t) => {
  const json = await api("GET", "/cluster");
  const [node] = json.nodes;
  const problem = { text: "900 clients wait for a TLS handshake", fix: "Add cores." };
  node.admission.find(({ stage }) => stage === "handshake").problem = problem;
  json.nodes.push({ ...node, node: "older", admission: null });
  await page.route("**/api/v1/cluster", (route) => route.fulfill({ json }));
  t.after(() => page.unrouteAll());
  await open("overview");
  await see(`Node ${node.node}: ${problem.text}`, card("Needs attention"));
  await see(problem.fix, card("Needs attention"));
});

test("charts open with the broker's history, whatever its clock says, and name the zone", async (t) => {
  const time = Date.parse("2001-01-01T00:00:00Z");
  const rates = { backlog: 7, received: 1, sent: 1, redispatched: 0, dropped: 0 };
  const samples = Array.from({ length: 180 }, (_, i) => ({ time: time - 5000 * (180 - i), ...rates }));
  const json = { time, "interval-seconds": 5, samples };
  await page.route("**/api/v1/history?range=15m", (route) => route.fulfill({ json }));
  const day = Array.from({ length: 1440 }, (_, i) => ({ time: time - 60_000 * (1440 - i), ...rates }));
  await page.route("**/api/v1/history?range=24h", (route) =>
    route.fulfill({ json: { time, "interval-seconds": 60, samples: day } }),
  );
  t.after(() => page.unrouteAll());
  await open("overview");
  const since = async () => (await card("Messages per second").getByText("since").textContent()).slice("since ".length);
  const minutes = async () => Math.round((Date.now() - Date.parse(await since())) / 60_000);
  assert.match(await since(), / \+05:30$/);
  assert.equal(await minutes(), 15);
  await field("Range of the charts").selectOption("Last 24 hours");
  await eventually(minutes, 24 * 60);
  await checkLayout("day");
});
