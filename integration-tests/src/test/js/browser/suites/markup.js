import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import { button, card, checkLayout, link, open, page, see } from "../support/page.js";

const MARKUP = `<img src=x onerror="alert(1)"><b>&amp; '%41?a=b é😀${"w".repeat(60)}`;

async function seeAsText(scope = page.locator("main")) {
  await see(MARKUP, scope);
  assert.equal(await scope.locator("img, b").count(), 0);
}

test("markup in ids, groups, topics, payloads and errors stays text", async (t) => {
  const topic = `orders/${MARKUP}`;
  const client = await connect(t, MARKUP, { username: MARKUP });
  await client.subscribeAsync([topic, `$share/${MARKUP}/${topic}`], { qos: 1 });
  const { id } = await api("POST", "/traces", { client: MARKUP, payloads: true });
  await client.publishAsync(topic, MARKUP, {
    qos: 1,
    retain: true,
    properties: { userProperties: { [MARKUP]: MARKUP } },
  });
  const views = {
    overview: {},
    groups: {},
    clients: {},
    traces: {},
    trace: { id },
    explain: { topic, client: MARKUP },
    settings: { share: MARKUP, filter: topic },
    stream: { stream: "orders" },
    retained: {},
  };
  for (const [view, query] of Object.entries(views)) {
    await open(view, query);
    await seeAsText();
  }
  await button(topic).click();
  await seeAsText(page.getByRole("dialog"));

  await open("groups");
  await link(MARKUP).click();
  await seeAsText(card("Workers"));
  await checkLayout("markup");
  await link(MARKUP).click();
  await seeAsText(card("Subscriptions"));
  await open("client", { id: "<b>gone</b>" });
  await see("<b>gone</b>", page.locator(".notice.bad"));
});
