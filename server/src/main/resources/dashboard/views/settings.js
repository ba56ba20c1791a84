/** @import { Get, Page } from "../lib/page.js" */
import { actionButton, change, forecast } from "../components/dialogs.js";
import { checkbox, field, form, input, select } from "../components/forms.js";
import { table } from "../components/table.js";
import { card, heading, link, linkButton, name, notice } from "../components/widgets.js";
import { nullIfMissing } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { groupName } from "../lib/topics.js";
import { navigate, viewUrl } from "../lib/url.js";

/** @type {Record<string, string>} */
const STRATEGIES = {
  round_robin_per_group: "Workers in turn, whoever publishes.",
  round_robin: "Workers in turn, separately for each publisher.",
  random: "Any worker, uniformly.",
  local: "A random worker, preferring the publisher's node.",
  least_inflight: "The worker with the largest free window.",
  sticky: "A publisher keeps its worker until either disconnects.",
  hash_clientid: "One worker per publisher; keeps each publisher's order.",
  hash_topic: "One worker per topic; keeps each topic's order.",
  key_shared: "One worker per key, one message at a time.",
  failover: "One active worker; the others stand by.",
  exclusive: "One worker; further ones are refused.",
};

/** @param {Page} page */
export function settingsView(page) {
  const { share, filter } = page.params;
  const group = share && filter ? { share, filter } : undefined;
  const editor = h("div");
  const rules = h("div");
  page.poll(0, async (get) => {
    if (group && (await isDurable(group, get))) return location.replace(viewUrl("group", group));
    editor.replaceChildren(sharingForm(await get("/sharing", group), group, page));
    if (!group) patch(rules, rulesTable(await get("/sharing/rules")));
  });
  const scope = form(
    { label: "Open", submit: async (values) => navigate("settings", values) },
    field("Share name", input("share", { required: true })),
    field("Topic filter", input("filter", { required: true })),
  );
  scope.classList.add("inline");
  return [
    heading(
      "Settings",
      "A change applies to the next message on every node. With storage, it survives restarts.",
      group && [linkButton("View group", "group", group), linkButton("All groups", "settings")],
    ),
    card(group ? `Group ${groupName(group)}` : "Defaults for all groups", editor),
    !group && card("Settings of one group", scope, rules),
  ];
}

/**
 * Rules do not set the type of a durable group; its own page does.
 * @param {Api.GroupId} group @param {Get} get
 */
async function isDurable({ share, filter }, get) {
  /** @type {Api.Group | null} */
  const group = await get("/group", { share, filter, limit: 1 }).catch(nullIfMissing);
  return group?.durable;
}

/** @param {{ rules: Api.Rule[] }} list in order of precedence */
function rulesTable({ rules }) {
  return (
    rules.length > 0 &&
    table(rules, (rule) => rule.name, {
      Rule: ({ share, filter }) => {
        const pattern = groupName({ share, filter });
        return pattern.includes("*") ? name(pattern) : link(name(pattern), "settings", { share, filter });
      },
      Source: (rule) => (rule.origin === "file" ? "Configuration file" : "Set at runtime"),
      Allowed: ({ enabled }) => (enabled === undefined ? "default" : String(enabled)),
      Strategy: (rule) => rule.strategy ?? "default",
      "Initial sticky pick": (rule) => rule["initial-pick"] ?? "default",
    })
  );
}

/** @param {{ share: string, filter: string } | undefined} query @param {Page} page */
function resetButton(query, page) {
  return actionButton({
    label: "Reset",
    destructive: true,
    question: () =>
      `Remove all runtime changes to ${query ? "this group's settings" : "the defaults"}, including those made with rotamq groups set?`,
    count: () => forecast("DELETE", "/sharing", { query }),
    run: (_values, _outcome, discard) =>
      change("DELETE", "/sharing", { query: { ...query, discard } })
        .then(page.refresh)
        .then(() => "Settings reset."),
  });
}

/** @param {Api.Sharing} loaded @param {{ share: string, filter: string } | undefined} query @param {Page} page */
function sharingForm(loaded, query, page) {
  let saved = loaded;
  const reset = resetButton(query, page);
  reset.hidden = !saved.overridden;

  /** @param {Record<string, string>} values */
  async function submit(values) {
    // Only changes are sent, so that the other options keep following the defaults.
    const changes = Object.entries({ ...values, enabled: Boolean(values.enabled) }).filter(
      ([key, value]) => value !== Reflect.get(saved, key),
    );
    if (!changes.length) return notice("neutral", "Nothing has changed.");
    saved = await change("PATCH", "/sharing", { query, body: Object.fromEntries(changes) });
    reset.hidden = !saved.overridden;
    return notice("good", "Saved and in force.");
  }

  const picks = Object.fromEntries(saved["initial-picks"].map((pick) => [pick, pick]));
  return form(
    { label: "Save", admin: true, submit, actions: reset },
    h(
      "div",
      checkbox("Allow shared subscriptions", "enabled", saved.enabled),
      h("small", "When off, new workers are refused and present ones stay."),
    ),
    h(
      "fieldset.choices",
      h("legend", "Strategy"),
      saved.strategies.map((value) =>
        h(
          "label",
          input("strategy", { type: "radio", value, checked: value === saved.strategy }),
          h("span", h("code", value), h("small", STRATEGIES[value])),
        ),
      ),
    ),
    h(
      "div.row",
      field(
        "Initial sticky pick",
        select("initial-pick", picks, saved["initial-pick"]),
        "How sticky chooses a publisher's first worker.",
      ),
      field(
        "Key",
        input("key", { required: true, value: saved.key }),
        "For key_shared: client-id, topic, topic-level:N, user-property:NAME or json:FIELD.",
      ),
    ),
  );
}
