/** @import { Page } from "../lib/page.js" */
import { change } from "../components/dialogs.js";
import { checkbox, field, form, input } from "../components/forms.js";
import { table } from "../components/table.js";
import { badge, card, empty, heading, link, name } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { dateTime } from "../lib/format.js";
import { navigate } from "../lib/url.js";

/** @type {Record<string, string>} */
const ENDINGS = {
  time: "Time limit reached",
  events: "Event limit reached",
  bytes: "Size limit reached",
  stopped: "Stopped",
};

/** @param {Page} page */
export function tracesView(page) {
  const { client, filter, group } = page.params;
  const recent = h("div");
  page.poll(2000, async (get) => patch(recent, tracesTable(await get("/traces"))));
  const start = form(
    { label: "Start trace", admin: true, submit: startTrace },
    h("p.muted", "Give a client, a filter or a group. An event must match all that you give."),
    h(
      "div.row",
      field("Client", input("client", { value: client })),
      field("Topic filter", input("filter", { value: filter, placeholder: "jobs/#" })),
      field("Group", input("group", { value: group, placeholder: "A share name, or $share/name/filter" })),
    ),
    h(
      "div.row",
      field("Time limit in seconds", input("seconds", { type: "number", min: 1, value: 60 })),
      field("Event limit", input("max-events", { type: "number", min: 1, value: 1000 })),
    ),
    checkbox("Record payloads", "payloads"),
  );
  return [
    heading("Trace", "Records each step of a message, from publish to acknowledgement or drop."),
    card("New trace", start),
    card("Recent traces", recent),
  ];
}

/** @param {Record<string, string>} values */
async function startTrace(values) {
  const body = Object.fromEntries(Object.entries(values).filter(([, value]) => value));
  /** @type {Api.Trace} */
  const { id } = await change("POST", "/traces", { body });
  navigate("trace", { id });
}

/** @param {{ items: Api.Trace[] }} list */
function tracesTable({ items }) {
  if (!items.length) return empty("No traces yet", "Start one above, then reproduce the problem.");
  return table(items, (trace) => trace.id, {
    Subject: (trace) => link(traceSubject(trace), "trace", { id: trace.id }),
    State: traceState,
    Started: (trace) => dateTime(trace.started),
    Events: (trace) => trace.recorded,
  });
}

/** @param {Api.Trace} trace */
export function traceSubject({ client, filter, group }) {
  const given = Object.entries({ client, filter, group }).filter(([, value]) => value);
  return name(given.map((pair) => pair.join(" ")).join(", "));
}

/** @param {Api.Trace} trace */
export function traceState(trace) {
  return trace.state === "running" ? badge("Recording", "good") : badge(ENDINGS[trace["ended-by"] ?? ""] ?? "Ended");
}
