// Started by ClusterDashboardIT. The browser talks to N1, and MQTT clients to N2.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { api, connect } from "./support/broker.js";
import {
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
  stat,
} from "./support/page.js";

const FORCE_USER = "Force: disconnect the clients that can no longer log in";
const FORCE_RULE = "Force: drop the subscriptions and queued messages that it does not allow";

test("needs no login without tokens, and shows a member on another node", async (t) => {
  const client = await connect(t, "remote");
  await client.subscribeAsync("$share/g/jobs", { qos: 1 });
  await client.publishAsync("jobs", "1", { qos: 1 });
  await page.goto(`${process.env.ADMIN_URL}/#/group?share=g&filter=jobs`);
  await eventually(async () => [await column("Node"), await column("Delivered")], [["N2"], ["1"]]);
  const delivered = async () => (await api("GET", "/history?share=g&filter=jobs")).samples.some(({ sent }) => sent > 0);
  await eventually(delivered, true);
});

test("drains another node, and ends that", async (t) => {
  await open("cluster");
  const row = card("Nodes").locator('tr[data-key="N2"]');
  await button("Drain", row).click();
  await page.getByLabel("Delay").fill("0");
  await page.getByLabel("Job timeout").fill("1m");
  await button("Drain", page.getByRole("dialog")).click();
  await see(/draining\s*no clients left; it can be restarted/, row);
  await assert.rejects(connect(t, "late"), /use another server/i);
  await open("overview");
  await see("Node N2: draining", card("Needs attention"));
  await open("cluster");
  await confirm("End drain");
  await button("Drain", row).waitFor();
});

test("rebalances the clients, and ends that", async (t) => {
  for (let i = 0; i < 6; i++) await connect(t, `crowd-${i}`);
  await open("cluster");
  await confirm("Rebalance", { Rate: "1/1h" });
  await see(/Rebalancing: \d+ clients left to disconnect/, card("Nodes"));
  await confirm("End rebalance");
  await see(/The last rebalance disconnected \d clients? before it was ended/, card("Nodes"));
});

// The first user closes the broker for good, so the tests with anonymous clients come before this one.
test("a user and a rule added here reach the test client of N3, until the user is removed", async (t) => {
  await open("users");
  await button("Add user").click();
  await field("Name").fill("pump");
  await field(FORCE_USER).check();
  // The admin port needs a token from now on, but the secret stays until it is copied.
  const refused = page.waitForResponse((response) => response.status() === 401);
  await button("Add user", page.getByRole("dialog")).click();
  const secret = page.getByRole("dialog", { name: "Generated secret" });
  await refused;
  const password = await secret.locator("pre").textContent();
  await button("Close", secret).click();
  await logIn(await readFile(process.env.N1_TOKEN_FILE, "utf8"));
  await button("Log out").waitFor();
  await open("rules");
  await confirm("Add rule", { Topic: "devices/%u/#", [FORCE_RULE]: true });
  const other = await page.context().browser().newPage();
  t.after(() => other.close());
  await other.goto(`${process.env.N3_ADMIN_URL}/#/publish`);
  await other.getByLabel("Access token").fill(await readFile(process.env.N3_TOKEN_FILE, "utf8"));
  await other.keyboard.press("Enter");
  await other.getByLabel("Topic filter").fill("devices/#");
  await button("Subscribe", other).click();
  await button("Unsubscribe", other).waitFor();

  const login = { username: "pump", password };
  const pump = await connect(t, "pump", login);
  await assert.rejects(pump.publishAsync("devices/valve/state", "forged", { qos: 1 }), /not authorized/i);
  await pump.publishAsync("devices/pump/state", "running", { qos: 1 });
  await eventually(() => column("Payload", other), ["running"]);

  await open("users");
  await confirm("Remove");
  await eventually(() => pump.connected, false);
  await assert.rejects(connect(t, "pump", login), /bad user name or password/i);
  await see("No users");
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
  await eventually(() => stat("Nodes"), "2 of 3");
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
