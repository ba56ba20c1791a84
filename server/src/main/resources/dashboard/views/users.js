/** @import { Page } from "../lib/page.js" */
import { accessTabs, origin, showSecret, warningNotices } from "../components/access.js";
import { actionButton, change } from "../components/dialogs.js";
import { checkbox, field, input } from "../components/forms.js";
import { PagedList } from "../components/paged-list.js";
import { table } from "../components/table.js";
import { empty, heading, link, name, notice } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE } from "../lib/format.js";

/** @param {Page} page */
export function usersView(page) {
  const list = new PagedList(page, { title: "Users" });
  const notices = h("div.stack");
  /** @type {Api.MqttUsers | undefined} */
  let users;
  page.poll(5000, async (get) => {
    users = /** @type {Api.MqttUsers} */ (await get("/users", list.query));
    patch(notices, openNotice(users), warningNotices(users.warnings));
    const none = empty("No users", "Add one here, or a whole fleet:", "rotamq users add --generate --from names.txt");
    list.show(users, (items) => usersTable(items, page), none);
  });
  const add = addButton(page, () => users?.["names-verified"] === false);
  return [heading("Users", "Who can log in with a password, on all nodes.", add), accessTabs(), notices, list.element];
}

/** @param {Api.MqttUsers} users */
function openNotice(users) {
  if (!users["names-verified"]) return notice("warn", "No login is checked: a client can claim any user name.");
  return users["anonymous-allowed"] && notice("warn", "Anonymous clients get in too (security.allow-anonymous).");
}

/** @param {Api.MqttUser[]} users @param {Page} page */
function usersTable(users, page) {
  return table(users, (user) => user.name, {
    User: (user) => link(name(user.name), "clients", { search: user.name }),
    Password: (user) => (user.source === "file" ? NONE : user.generated ? "Generated" : "Chosen"),
    Changed: origin,
    Action: (user) =>
      user.source === "runtime" && h("div.actions", passwordButton(user.name, page), removeButton(user.name, page)),
  });
}

function passwordField() {
  return field(
    "Password",
    input("password", { type: "password", autocomplete: "new-password", placeholder: "Generate one" }),
    "Leave it empty for a long random secret, which is also faster to check.",
  );
}

/** @param {"POST" | "PATCH"} method @param {object} fields @param {string} password @param {Page} page */
async function save(method, fields, password, page) {
  /** @type {Api.UserChange} */
  const { items } = await change(method, "/users", {
    body: { ...fields, ...(password ? { password } : { generate: true }) },
  });
  page.refresh();
  const [user] = items;
  if (user.password)
    showSecret("Generated secret", "Copy it now: it cannot be shown again.", [
      h("p", "The password of ", name(user.name), ":"),
      h("pre", user.password),
    ]);
}

/** @param {Page} page @param {() => boolean} isFirst whether the broker is still open */
function addButton(page, isFirst) {
  return actionButton({
    label: "Add user",
    question: () =>
      isFirst()
        ? "From the first user on, logins are checked, even if that user is removed again."
        : "The user can log in on all nodes at once.",
    fields: () => [
      field("Name", input("name", { required: true })),
      passwordField(),
      isFirst() && checkbox("Force: disconnect the clients that can no longer log in", "force"),
    ],
    async run({ name, password, force }) {
      await save("POST", { name: name.trim(), force }, password, page);
      return "User added.";
    },
  });
}

/** @param {string} user @param {Page} page */
function passwordButton(user, page) {
  return actionButton({
    label: "Set password",
    question: () => ["The clients of ", name(user), " are disconnected, and need the new password."],
    fields: passwordField,
    async run({ password }) {
      await save("PATCH", { name: user }, password, page);
      return "Password set.";
    },
  });
}

/** @param {string} user @param {Page} page */
function removeButton(user, page) {
  return actionButton({
    label: "Remove",
    destructive: true,
    question: () => ["Remove ", name(user), "? Its clients are disconnected on all nodes. Their sessions stay."],
    async run() {
      await change("DELETE", "/users", { query: { name: user } });
      page.refresh();
      return "User removed.";
    },
  });
}
