// After the other suites that connect clients, because the first user closes the broker.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { connect } from "../support/broker.js";
import { button, checkLayout, column, confirm, eventually, field, link, open, page, see } from "../support/page.js";

/** Submits a dialog that is followed by one with a secret. */
async function submitForSecret(label, name) {
  await button(label).click();
  await field("Name").fill(name);
  await button(label, page.getByRole("dialog")).click();
}

test("the first user needs consent while clients are connected, and its secret is shown once", async (t) => {
  const anonymous = await connect(t, "unnamed");
  await open("users");
  await see("No login is checked");
  await submitForSecret("Add user", "<b>ann</b>");
  await see("nothing was changed");
  assert.ok(anonymous.connected);
  await checkLayout("first-user");
  await page.getByLabel("Force").check();
  await button("Add user", page.getByRole("dialog")).click();
  const password = await page.getByRole("dialog", { name: "Generated secret" }).locator("pre").textContent();
  await checkLayout("secret");
  await button("Close").click();
  await eventually(() => anonymous.connected, false);
  await eventually(() => column("User"), ["<b>ann</b>"]);
  await see("by ops");
  await checkLayout("users");

  const ann = await connect(t, "ann", { username: "<b>ann</b>", password });
  await confirm("Set password", { Password: "another" });
  await eventually(() => ann.connected, false);
  await connect(t, "ann", { username: "<b>ann</b>", password: "another" });
});

test("adds, moves and tests rules", async () => {
  await link("Access rules").click();
  await see("everything is allowed");
  await button("Add rule").click();
  await field("Topic").fill("#");
  await page.getByLabel("Force").check();
  await checkLayout("first-rule");
  await button("Add rule", page.getByRole("dialog")).click();
  await see("Everything else is denied");
  await confirm("Add rule", { Topic: "secret/#", Permission: "deny", User: "guest-*" });
  await see("is overridden by rule 1", page.locator("table"));
  await confirm("Move up", {}, { scope: page.getByRole("row", { name: "secret/#" }) });
  await eventually(() => column("Topic"), ["secret/#", "#"]);
  await field("Topic or filter").fill("secret/1");
  await field("As user").fill("guest-1");
  await button("Test").click();
  await see("Denied by rule 1");
  await checkLayout("rules");
});

test("issues a certificate for download, and revokes it", async () => {
  await link("Certificates").click();
  await see("No certificates yet");
  await submitForSecret("Issue certificate", "pump-1");
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("pump-1.key").click()]);
  assert.match(await readFile(await download.path(), "utf8"), /^-----BEGIN PRIVATE KEY-----\n/);
  await checkLayout("issued");
  await button("Close").click();
  await eventually(() => column("State"), ["valid"]);
  await checkLayout("certificates");
  await confirm("Revoke");
  await eventually(() => column("State"), ["revoked"]);
});
