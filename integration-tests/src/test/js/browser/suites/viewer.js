import assert from "node:assert/strict";
import { test } from "node:test";
import { action, button, logIn, open, page, see } from "../support/page.js";

test("a viewer can read, but has no enabled control that changes anything", async () => {
  await button("Log out").click();
  await logIn(process.env.VIEWER_TOKEN);
  await see("support · read-only");
  const controls = [
    ["Purge backlog", "group", { share: "tenant-25", filter: "tenant/25" }],
    ["Delete session", "client", { id: "tenants" }],
    ["Seek", "subscription", { stream: "orders", share: "billing" }],
    ["Edit options", "group", { share: "alarms" }],
    ["Redrive all", "group", { share: "alarms", tab: "dead-letters" }],
    ["Create stream", "streams"],
    ["Delete stream", "stream", { stream: "orders" }],
    ["Delete", "retained"],
    ["Start trace", "traces"],
    ["Publish", "publish"],
    ["Subscribe", "publish"],
    ["Save", "settings"],
    ["Add user", "users"],
    ["Remove", "users"],
    ["Add rule", "rules"],
    ["Issue certificate", "certificates"],
    ["Ban", "bans"],
  ];
  for (const [label, view, query] of controls) {
    await open(view, query);
    assert.ok(await (await action(label)).isDisabled(), label);
    assert.deepEqual(await page.locator(".notices .notice").allTextContents(), []);
  }
  await open("topics");
  await see("needs the admin role");
});

test("returns to the login when the token is no longer valid", async () => {
  await open("overview");
  await page.evaluate(() => sessionStorage.setItem("rotamq.token", "revoked"));
  await see("Log in again");
  assert.equal(await page.locator(".stat").count(), 0);
});
