/** @import { Page } from "../lib/page.js" */
import { accessTabs, origin, warningNotices } from "../components/access.js";
import { actionButton, change } from "../components/dialogs.js";
import { checkbox, field, form, input, select } from "../components/forms.js";
import { table } from "../components/table.js";
import { badge, card, empty, heading, name, notice } from "../components/widgets.js";
import { request } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";

/** @type {Record<string, string>} */
const ACTIONS = { all: "Publish and subscribe", publish: "Publish", subscribe: "Subscribe" };

/** @param {Page} page */
export function rulesView(page) {
  const [notices, rules] = [h("div.stack"), h("div")];
  /** @type {Api.Acl | undefined} */
  let acl;
  page.poll(5000, async (get) => {
    acl = /** @type {Api.Acl} */ (await get("/acl"));
    patch(notices, warningNotices(acl.warnings));
    patch(rules, rulesTable(acl, page));
  });
  const add = addButton(page, () => acl?.otherwise === "allow");
  return [
    heading("Access rules", "Who may publish and subscribe where. The first rule that applies decides.", add),
    accessTabs(),
    notices,
    card("Access rules", rules),
    card("Test a request", testForm()),
  ];
}

/** @param {Api.Acl} acl @param {Page} page */
function rulesTable({ items, otherwise }, page) {
  if (!items.length)
    return empty(
      otherwise === "allow"
        ? "No access rules: everything is allowed"
        : "No access rules are left: everything is denied",
      "This gives each user its own topics:",
      "rotamq acl add 'devices/%u/#'",
    );
  return [
    table(items, (rule) => rule.id ?? rule.number, {
      Rule: (rule) => String(rule.number),
      Permission: (rule) => badge(rule.permission, rule.permission === "allow" ? "good" : "bad"),
      To: (rule) => ACTIONS[rule.action],
      Topic: (rule) => [name(rule.topic), rule.problem && h("small", `This rule: ${rule.problem}`)],
      User: (rule) => (rule.anonymous ? "Anonymous" : pattern(rule.user)),
      Client: (rule) => pattern(rule.client),
      Changed: origin,
      Action: (rule) => rule.id && h("div.actions", moveButton(rule, items, page), removeButton(rule, page)),
    }),
    h("p.padded.muted", "Everything else is denied."),
  ];
}

/** @param {string} text */
function pattern(text) {
  return text === "*" ? "Any" : name(text);
}

/** @param {Page} page @param {() => boolean} isFirst whether everything is still allowed */
function addButton(page, isFirst) {
  return actionButton({
    label: "Add rule",
    question: () =>
      isFirst()
        ? "From the first rule on, whatever no rule allows is denied, even if that rule is removed again."
        : "The rule applies on all nodes, also to connected clients.",
    fields: () => [
      field(
        "Topic",
        input("topic", { required: true, placeholder: "devices/%u/#" }),
        "A filter or $share/NAME/FILTER. %u is the user name, %c the client id.",
      ),
      h(
        "div.row",
        field("Permission", select("permission", { allow: "Allow", deny: "Deny" })),
        field("To", select("action", ACTIONS)),
      ),
      h(
        "div.row",
        field("User", input("user", { placeholder: "Any" }), "* matches any text."),
        field("Client id", input("client", { placeholder: "Any" })),
      ),
      checkbox("Only anonymous clients", "anonymous"),
      isFirst()
        ? checkbox("Force: drop the subscriptions and queued messages that it does not allow", "force")
        : field("Before rule", input("before", { type: "number", min: 1, placeholder: "Last" })),
    ],
    async run(values) {
      const given = Object.entries(values).map(([key, value]) => [key, value.trim() || undefined]);
      await change("POST", "/acl", { body: Object.fromEntries(given) });
      page.refresh();
      return "Rule added.";
    },
  });
}

/** @param {Api.AclRule} rule @param {Api.AclRule[]} all @param {Page} page */
function moveButton({ number, permission, action, topic, user, client, anonymous }, all, page) {
  const before = all[number - 2]?.id;
  return actionButton({
    label: "Move up",
    refusal: !before && "It is the first runtime rule",
    question: () => `Let rule ${number} decide before rule ${number - 1}? This also applies to connected clients.`,
    async run() {
      const body = { permission, action, topic, user, client, anonymous, before, move: true };
      await change("POST", "/acl", { body }).finally(page.refresh);
      return "Rule moved.";
    },
  });
}

/** @param {Api.AclRule} rule @param {Page} page */
function removeButton({ id, topic, permission }, page) {
  const effect =
    permission === "allow"
      ? "Sessions lose the subscriptions and queued messages that only it allows."
      : "Later rules then decide on what it denies.";
  return actionButton({
    label: "Remove",
    destructive: true,
    question: () => ["Remove the rule for ", name(topic), `? ${effect}`],
    async run() {
      await change("DELETE", "/acl", { query: { rule: id } });
      page.refresh();
      return "Rule removed.";
    },
  });
}

function testForm() {
  /** @param {Record<string, string>} query */
  async function submit(query) {
    /** @type {Api.AclDecision} */
    const { allowed, reason, rule, warnings } = await request("GET", "/acl/test", { query });
    const text = reason[0].toUpperCase() + reason.slice(1);
    return [notice(allowed ? "good" : "bad", text, rule && [": ", name(rule.topic)]), warningNotices(warnings)];
  }
  return form(
    { label: "Test", submit },
    h(
      "div.row",
      field("Request", select("action", { publish: "Publish", subscribe: "Subscribe" })),
      field("Topic or filter", input("topic", { required: true })),
      field("As user", input("user", { placeholder: "Anonymous" })),
      field("With client id", input("client", { placeholder: "The user name" })),
    ),
  );
}
