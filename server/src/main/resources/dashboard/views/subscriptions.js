/** @import { Page } from "../lib/page.js" */
import { input } from "../components/forms.js";
import { PagedList } from "../components/paged-list.js";
import { table } from "../components/table.js";
import { badge, empty, heading, link, name } from "../components/widgets.js";
import { h } from "../lib/dom.js";
import { isBridgeState } from "../lib/topics.js";
import { filterWithOptions } from "./clients.js";

/** @param {Page} page */
export function subscriptionsView(page) {
  const label = "Matching a topic";
  const list = new PagedList(
    page,
    { title: "Subscriptions" },
    input("topic", { type: "search", placeholder: label, "aria-label": label }),
  );
  page.poll(5000, async (get) => {
    const none = empty("No subscriptions yet", "Subscribe with any MQTT client:", "mosquitto_sub -t 'demo/#'");
    list.show(await get("/subscriptions", list.query), subscriptionsTable, none);
  });
  return [heading("Subscriptions", "Those of all clients on all nodes. Search by filter or client id."), list.element];
}

/** @param {Api.ListedSubscription[]} subscriptions */
function subscriptionsTable(subscriptions) {
  return table(
    subscriptions.filter((each) => !isBridgeState(each["client-id"], each.filter)),
    (each) => JSON.stringify([each.filter, each["client-id"]]),
    {
      Filter: filterWithOptions,
      Client: ({ "client-id": id, connected }) =>
        h("span.tags", link(name(id), "client", { id }), !connected && badge("Offline")),
      QoS: (each) => String(each.qos),
      Node: (each) => each.node,
    },
  );
}
