import assert from "node:assert/strict";
import { test } from "node:test";
import { api, connect } from "../support/broker.js";
import {
  action,
  button,
  card,
  checkLayout,
  column,
  confirm,
  eventually,
  field,
  link,
  open,
  page,
  property,
  see,
  stat,
} from "../support/page.js";

test("disconnects a client, purges its group and deletes its session, each after a confirmation", async (t) => {
  const client = await connect(t, "mailer", { properties: { sessionExpiryInterval: 600 } });
  await client.subscribeAsync("$share/mail/outbox", { qos: 1 });
  await open("client", { id: "mailer" });
  await confirm("Disconnect");
  await eventually(() => client.connected, false);
  await see("Offline", page.locator("td"));
  await checkLayout("clients");
  for (const payload of "abc") await api("POST", "/publish", { topic: "outbox", payload });

  await open("group", { share: "mail", filter: "outbox" });
  await (await action("Purge backlog")).press("Enter");
  await checkLayout("confirmation");
  await page.keyboard.press("Enter"); // Cancel has the focus
  assert.equal((await api("GET", "/group?share=mail&filter=outbox")).waiting.messages, 3);
  await confirm("Purge backlog");
  await eventually(() => column("Total", card("Drops by reason")), ["3"]);
  await eventually(() => stat("Backlog"), "0");

  await link("mailer").click();
  await confirm("Delete session");
  assert.equal((await api("GET", "/clients?search=mailer")).total, 0);
});

test("publishes a retained message, keeping the input after an error, and deletes it", async (t) => {
  const client = await connect(t, "display");
  await client.subscribeAsync("site/#", { qos: 1 });
  await open("publish", { retain: true, topic: "site/+" });
  await field("Payload").fill('{"open": true}');
  await page.getByText("MQTT 5 properties").click();
  await field("Content type").fill("application/json");
  await field("User properties").fill("query=a=b\n\n");
  await button("Publish").click();
  await see("topic", page.locator(".notice.bad"));
  await field("Topic").fill("site/door");
  await page.keyboard.press("Enter");
  await eventually(
    () => client.received.map(({ payload, properties }) => [String(payload), properties.userProperties.query]),
    [['{"open": true}', "a=b"]],
  );
  await checkLayout("publish");
  await open("retained");
  await checkLayout("retained");
  await button("site/door").click();
  assert.equal(await property("Content type"), "application/json");
  await page.keyboard.press("Escape");
  await confirm("Delete");
  await see("No retained messages");
});

test("switches shared subscriptions off for all groups, resets that, and traces the refusal", async (t) => {
  const client = await connect(t, "late");
  await open("settings");
  await field("Allow shared subscriptions").uncheck();
  await button("Save").click();
  await see("Saved and in force");
  const { id } = await api("POST", "/traces", { client: "late" });
  await assert.rejects(client.subscribeAsync("$share/late/a"), /not supported/i);
  await confirm("Reset");
  assert.equal((await client.subscribeAsync("$share/late/b", { qos: 1 }))[0].qos, 1);

  await api("POST", "/publish", { topic: "b" });
  await open("trace", { id });
  await page.locator("select[name=show]").selectOption("Refusals");
  await eventually(() => column("Event"), ["refuse"]);
  await api("DELETE", `/traces/${id}`);
});

// A prepared response: filling the broker's memory would slow the other tests.
test("shows the part of a backlog that is on disk", async (t) => {
  const client = await connect(t, "pager");
  await client.subscribeAsync("$share/paged/p", { qos: 1 });
  const disk = { messages: 1200, bytes: 2 ** 20, quota: 2 ** 22 };
  const json = { ...(await api("GET", "/group?share=paged")), disk };
  await page.route("**/api/v1/group?*", (route) => route.fulfill({ json }));
  t.after(() => page.unrouteAll());
  await open("group", { share: "paged" });
  await see("On disk: 1,200 messages in 1 MiB, 25% of its quota");
});
