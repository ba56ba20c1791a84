// The browser of `scripts/measure dashboard`.
//   watch URL VIEW      keeps the view open; each SIGUSR2 pauses or resumes its updates
//   time URL VIEW...    prints "VIEW MILLISECONDS" for the first page load and for each view
import assert from "node:assert/strict";
import { launchChromium } from "./support/chromium.js";
import { showView } from "./support/show-view.js";

const [mode, url, ...views] = process.argv.slice(2);
const browser = await launchChromium();
const page = await browser.newPage({ locale: "en-US" });

async function report(label, value) {
  assert.deepEqual(await page.locator(".notices .notice").allTextContents(), []);
  console.log(`${label} ${value}`);
}

await page.goto(mode === "watch" ? `${url}/#/${views[0]}` : url, { waitUntil: "commit" });
const loaded = await page.waitForFunction(() => document.querySelector("main[aria-busy=false]") && performance.now());
if (mode === "watch") {
  const live = page.locator("button.live");
  process.on("SIGUSR2", async () => {
    const next = (await live.textContent()) === "Paused" ? "Live" : "Paused";
    await live.click();
    await live.getByText(next).waitFor();
    await report("state", next);
  });
  await report("state", "Live");
} else {
  await report("first-load", await loaded.jsonValue());
  for (const view of views) await report(view, await page.evaluate(showView, `#/${view}`));
  await browser.close();
}
