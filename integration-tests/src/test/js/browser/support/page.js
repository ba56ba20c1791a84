// One browser tab for all tests, which run in order. $SCREENSHOTS names a directory for pictures of the views.
import assert from "node:assert/strict";
import { after, afterEach } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { launchChromium } from "./chromium.js";
import { showView } from "./show-view.js";

const { ADMIN_URL, SCREENSHOTS } = process.env;
const TIMEOUT_MILLIS = 60_000;
const MAX_POLL_MILLIS = 1000;
export const DESKTOP = { width: 1360, height: 860 };
export const LAPTOP = { width: 1280, height: 860 };
export const PHONE = { width: 360, height: 740 };

const browser = await launchChromium();
export const page = await browser.newPage({ viewport: DESKTOP, locale: "en-US", timezoneId: "Asia/Kolkata" });
page.setDefaultTimeout(TIMEOUT_MILLIS);
after(() => browser.close());

// Views poll every 1 to 5 s, and on a slow machine back off to 10 s. A test would wait that long for each change.
await page.addInitScript((limit) => {
  const schedule = window.setTimeout;
  const isPoll = () => new Error().stack.includes("/lib/page.js");
  window.setTimeout = (task, millis, ...rest) => schedule(task, millis > limit && isPoll() ? limit : millis, ...rest);
}, MAX_POLL_MILLIS);

// Any test fails on an exception, a policy violation or a request to another origin.
const problems = [];
page.on("pageerror", (error) => problems.push(error.stack));
page.on("request", (request) => new URL(request.url()).origin === ADMIN_URL || problems.push(request.url()));
page.on("console", (message) => {
  if (message.type() === "error" && !message.location().url.includes("/api/v1/")) problems.push(message.text());
});
afterEach(() => assert.deepEqual(problems.splice(0), []));

export const button = (name, scope = page) => scope.getByRole("button", { name, exact: true });
export const link = (name) => page.locator("main").getByRole("link", { name, exact: true }).first();
export const tab = (name) => page.locator(".tabs").getByRole("link", { name, exact: true });
export const field = (label) => page.getByLabel(label, { exact: true });
export const card = (name) => page.getByRole("region", { name, exact: true });
export const column = (label, scope = page) => scope.locator(`td[data-label="${label}"]`).allTextContents();
export const stat = (name) => page.locator(`.stat[aria-label="${name}"] strong`).textContent();
export const property = (name, scope = page) => scope.locator(`dt:text-is("${name}") + dd`).textContent();
export const see = (text, scope = page) => scope.getByText(text).first().waitFor();

export async function open(view, query = {}) {
  await page.evaluate(showView, `#/${view}?${new URLSearchParams(query)}`);
}

export async function logIn(token) {
  await field("Access token").fill(token);
  await page.keyboard.press("Enter");
}

/** Finds an action's button, and opens the view's menu if it is there. */
export async function action(label, scope = page) {
  const anywhere = scope.getByRole("button", { name: label, exact: true, includeHidden: true });
  await eventually(() => anywhere.count(), Boolean);
  if (await page.locator(".more .list[hidden]").locator(`button:text-is("${label}")`).count())
    await button("More").click();
  return button(label, scope);
}

/** Clicks an action, fills the dialog's fields and confirms. */
export async function confirm(label, fields = {}, { submit = label, scope = page, told } = {}) {
  const dialog = page.getByRole("dialog");
  await (await action(label, scope)).click();
  for (const section of await dialog.locator("summary").all()) await section.click();
  for (const [name, value] of Object.entries(fields)) {
    const control = dialog.getByLabel(name, { exact: true });
    if (typeof value === "boolean") await control.setChecked(value);
    else if (await control.evaluate((element) => element.tagName === "SELECT")) await control.selectOption(value);
    else await control.fill(value);
  }
  await button(submit, dialog).click();
  if (told) {
    await see(told, dialog);
    await button(submit, dialog).click();
  }
  const error = dialog.locator(".notice.bad");
  await eventually(async () => (await error.count()) > 0 || (await dialog.count()) === 0, true);
  assert.deepEqual(await error.allTextContents(), []);
}

/** Waits until `read` gives the expected value, or one that satisfies the expected predicate. */
export async function eventually(read, expected) {
  for (const deadline = Date.now() + TIMEOUT_MILLIS; ; await delay(150)) {
    const value = await read();
    try {
      if (typeof expected === "function") return assert.ok(expected(value), `${expected} fails for ${value}`);
      return assert.deepEqual(value, expected);
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

/** Asserts that the view fits a laptop and a phone, that its controls have names, and that no line ends inside a word. */
export async function checkLayout(name) {
  const save = (variant) => page.screenshot({ path: `${SCREENSHOTS}/${name}${variant}.png`, fullPage: true });
  if (SCREENSHOTS) {
    await page.evaluate(() => document.querySelector(".toasts")?.replaceChildren());
    await save("");
    await page.emulateMedia({ colorScheme: "dark" });
    await save("-dark");
    await page.emulateMedia({ colorScheme: "light" });
  }
  const broken = await page.evaluate(brokenWords);
  await page.setViewportSize(LAPTOP);
  const faults = await page.evaluate(layoutFaults);
  await page.setViewportSize(PHONE);
  broken.push(...(await page.evaluate(brokenWords)));
  faults.push(...(await page.evaluate(layoutFaults)));
  if (SCREENSHOTS) await save("-phone");
  await page.setViewportSize(DESKTOP);
  assert.deepEqual(faults, [], `${name} is too wide or has unlabelled controls: ${faults}`);
  assert.deepEqual(broken, [], `${name} breaks these words: ${broken}`);
}

/** Runs in the page. */
function layoutFaults() {
  const all = (selector) => [...document.querySelectorAll(selector)];
  return [
    ...all("html, dialog, .table").filter((each) => each.scrollWidth > each.clientWidth),
    ...all("input, select, textarea").filter((each) => !each.labels.length && !each.ariaLabel),
  ].map((each) => `${innerWidth} px: ${each.outerHTML.slice(0, 100)}`);
}

/** Runs in the page. A longer word may fit no line, and a name that is cut shows only its first line. */
function brokenWords() {
  const broken = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  for (let text; (text = texts.nextNode());) {
    if (getComputedStyle(text.parentElement).wordBreak === "break-all") continue;
    for (const { 0: word, index } of text.data.matchAll(/(?<![a-z\d])[a-z\d]{2,16}(?![a-z\d])/gi)) {
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      if (new Set([...range.getClientRects()].map((line) => line.top)).size > 1) broken.push(word);
    }
  }
  return broken;
}
