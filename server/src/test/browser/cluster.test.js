// Started by ClusterDashboardTest. The browser talks to N1, and MQTT clients to N2.
import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "./support/broker.js";
import { card, checkLayout, column, eventually, open, page, see, stat } from "./support/page.js";

test("needs no login without tokens, and shows a member on another node", async (t) => {
  const client = await connect(t, "remote");
  await client.subscribeAsync("$share/g/jobs", { qos: 1 });
  await client.publishAsync("jobs", "1", { qos: 1 });
  await page.goto(`${process.env.ADMIN_URL}/#/group?share=g&filter=jobs`);
  await eventually(async () => [await column("Node"), await column("Delivered")], [["N2"], ["1"]]);
  const delivered = async () => (await api("GET", "/history?share=g&filter=jobs")).samples.some(({ sent }) => sent > 0);
  await eventually(delivered, true);
});

test("shows leaders, then a killed node and the missing replicas", async () => {
  await open("cluster");
  await eventually(() => stat("Under-replicated"), "0");
  await eventually(async () => new Set(await column("Leader")), new Set(["N1", "N2", "N3"]));
  process.kill(Number(process.env.N3_PID), "SIGKILL");
  await see("No reply from N3");
  await see("under-replicated", card("Raft groups"));
  // etcd forgets the node, and another adopts its sessions; it must stay missed.
  await eventually(() => column("Peer"), ["N2"]);
  assert.equal(await stat("Nodes"), "2 of 3");
  await see(/down\s*since \d{4}-/, card("Nodes"));
  await eventually(
    () => column("Memory", card("Resources")),
    (cells) => cells.length === 2 && cells.every((cell) => /\d%.* of /.test(cell)),
  );
  await checkLayout("cluster");
  await open("overview");
  await see("Under-replicated", card("Needs attention"));
  await see("Node N3 is down since", card("Needs attention"));
});
