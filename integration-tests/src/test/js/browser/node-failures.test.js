// Started by NodeFailureDashboardIT. The browser talks to N1.
import assert from "node:assert/strict";
import { test } from "node:test";
import { button, card, checkLayout, column, eventually, open, page, see, stat } from "./support/page.js";

const N3 = Number(process.env.N3_PID);
const notices = () => page.locator(".notices .notice").allTextContents();
const row = (node) => card("Nodes").locator(`tr[data-key="${node}"]`);

test("a node that hangs is named in every view, until it answers again", async () => {
  await page.goto(`${process.env.ADMIN_URL}/#/cluster`);
  await eventually(() => stat("Nodes"), "3 of 3");
  process.kill(N3, "SIGSTOP");
  try {
    await eventually(notices, ["No reply from N3. This view covers only the other nodes."]);
    await see(/no reply|down/, row("N3"));
    await open("overview");
    await see(/Node N3 (does not reply|is down)/, card("Needs attention"));
  } finally {
    process.kill(N3, "SIGCONT");
  }
  await open("cluster");
  await eventually(async () => [await stat("Nodes"), await notices()], ["3 of 3", []]);
});

test("a node that is down is named, also before and during the drain of another", async () => {
  process.kill(N3, "SIGKILL");
  await see(/down\s*since \d{4}-/, row("N3"));
  assert.equal(await stat("Nodes"), "2 of 3");
  assert.deepEqual(await column("State", card("Replica placement")), ["up", "up", "down"]);

  await button("Drain", row("N2")).click();
  const dialog = page.getByRole("dialog");
  await see(/N3 is down\. Without N2 too, the cluster may lose its majority/, dialog);
  await checkLayout("drain-warning");
  await page.getByLabel("Delay").fill("0");
  await button("Drain", dialog).click();
  await page.locator("main .notice.bad", { hasText: /Do not restart N2 now: .*N3 is down/ }).waitFor();
  await checkLayout("do-not-restart");
  await open("overview");
  await see("Node N3 is down since", card("Needs attention"));
});
