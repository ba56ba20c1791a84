import assert from "node:assert/strict";
import { test } from "node:test";
import { DESKTOP, PHONE, button, checkLayout, eventually, logIn, open, page, see } from "../support/page.js";

test("refuses a wrong token and accepts one pasted with spaces", async () => {
  await page.goto(process.env.ADMIN_URL);
  await logIn("wrong");
  await see(/token/, page.locator(".notice.bad"));
  await checkLayout("login");
  await logIn(` ${process.env.ADMIN_TOKEN} `);
  await see("ops · admin");
});

test("empty views say what to do next", async () => {
  const advice = {
    overview: "Nothing needs attention",
    groups: "rotamq groups create",
    streams: "rotamq streams create",
    clients: "Connect any",
    retained: "with the retain flag",
    explain: "Enter its topic",
    traces: "Start one above",
    cluster: "enable the cluster settings",
  };
  for (const [view, text] of Object.entries(advice)) {
    await open(view);
    await see(text);
  }
  await checkLayout("standalone");
});

test("the menu is grouped, and folds away on a phone", async (t) => {
  const menu = page.getByRole("navigation", { name: "Views" });
  const jobs = menu.getByRole("group", { name: "Jobs" }).getByRole("link");
  assert.deepEqual(await jobs.allTextContents(), ["Groups", "Streams", "Delayed"]);
  assert.ok(await button("Menu").isHidden());
  await page.setViewportSize(PHONE);
  t.after(() => page.setViewportSize(DESKTOP));
  assert.ok(await menu.isHidden());
  await button("Menu").click();
  await checkLayout("menu");
  await page.setViewportSize(PHONE);
  await jobs.first().click();
  await see("No groups yet");
  assert.ok(await menu.isHidden());
});

test("follows the system's theme until the user switches", async () => {
  const scheme = () => page.evaluate(() => getComputedStyle(document.body).colorScheme);
  await page.emulateMedia({ colorScheme: "dark" });
  await eventually(scheme, "dark");
  await page.emulateMedia({ colorScheme: "light" });
  await eventually(scheme, "light");
  await button("Theme").click();
  assert.equal(await scheme(), "dark");
  await button("Theme").click();
});
