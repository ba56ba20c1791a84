/** @import { Get, Page } from "../lib/page.js" */
import { actionButton, change, forecast } from "../components/dialogs.js";
import { checkbox, field, form, input, select } from "../components/forms.js";
import { table } from "../components/table.js";
import { card, heading, link, linkButton, name, notice } from "../components/widgets.js";
import { nullIfMissing, request } from "../lib/api.js";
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

const OPTIONS = ["enabled", "strategy", "initial-pick", "key"];

/** @param {Page} page */
export function settingsView(page) {
  const { share, filter } = page.params;
  const group = share && filter ? { share, filter } : undefined;
  const editor = new SharingEditor(group, page);
  const rules = h("div");
  page.poll(2000, async (get) => {
    if (group && (await isDurable(group, get))) return location.replace(viewUrl("group", group));
    editor.show(await get("/sharing", group));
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
    card(group ? `Group ${groupName(group)}` : "Defaults for all groups", editor.element),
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

/** @param {{ share: string, filter: string } | undefined} query @param {() => Promise<void>} done */
function resetButton(query, done) {
  return actionButton({
    label: "Reset",
    destructive: true,
    question: () =>
      `Remove all runtime changes to ${query ? "this group's settings" : "the defaults"}, including those made with rotamq groups set?`,
    count: () => forecast("DELETE", "/sharing", { query }),
    run: (_values, _outcome, discard) =>
      change("DELETE", "/sharing", { query: { ...query, discard } })
        .then(done)
        .then(() => "Settings reset."),
  });
}

/** The form of the sharing options. It follows the broker until the user edits it, and saves over no unseen change. */
class SharingEditor {
  element = h("div");
  /** @type {Api.Sharing | undefined} */
  #saved;
  #edited = false;
  #reset;
  #query;
  #page;

  /** @param {{ share: string, filter: string } | undefined} query @param {Page} page */
  constructor(query, page) {
    this.#query = query;
    this.#page = page;
    this.#reset = resetButton(query, () => {
      [this.#saved, this.#edited] = [undefined, false];
      return page.refresh();
    });
    this.element.oninput = () => (this.#edited = true);
  }

  /** @param {Api.Sharing} current */
  show(current) {
    this.#reset.hidden = !current.overridden;
    if (!this.#edited && this.#differs(current)) this.#build(current);
  }

  /** @param {object} values */
  #changes(values) {
    return OPTIONS.filter((key) => Reflect.get(values, key) !== Reflect.get(this.#saved ?? {}, key));
  }

  /** @param {Api.Sharing} current */
  #differs(current) {
    return this.#changes(current).length > 0;
  }

  /** @param {Api.Sharing} current @param {string} [refusal] */
  #build(current, refusal) {
    [this.#saved, this.#edited] = [current, false];
    const submit = (/** @type {Record<string, string>} */ values) => this.#save(values);
    const built = form({ label: "Save", admin: true, submit, actions: this.#reset }, sharingFields(current));
    if (refusal) built.querySelector(".outcome")?.append(notice("bad", refusal));
    this.element.replaceChildren(built);
  }

  /** @param {Record<string, string>} values */
  async #save(values) {
    /** @type {Api.Sharing} */
    const current = await request("GET", "/sharing", { query: this.#query });
    if (this.#differs(current))
      return this.#build(current, "Not saved: somebody else has changed these settings. The form now shows theirs.");
    const entered = { ...values, enabled: Boolean(values.enabled) };
    // Only changes are sent, so that the other options keep following the defaults.
    const changes = this.#changes(entered).map((key) => [key, Reflect.get(entered, key)]);
    if (changes.length)
      this.#saved = await change("PATCH", "/sharing", { query: this.#query, body: Object.fromEntries(changes) });
    this.#edited = false;
    this.#page.refresh();
    return changes.length ? notice("good", "Saved and in force.") : notice("neutral", "These are in force already.");
  }
}

/** @param {Api.Sharing} saved */
function sharingFields(saved) {
  const picks = Object.fromEntries(saved["initial-picks"].map((pick) => [pick, pick]));
  return [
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
  ];
}
