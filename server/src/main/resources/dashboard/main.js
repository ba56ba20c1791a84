// Entry point: authenticates, then shows the view that the URL fragment names.
import { loginScreen } from "./components/login.js";
import { Shell } from "./components/shell.js";
import { ApiError, authenticate, describeError, onUnauthorized } from "./lib/api.js";
import { h } from "./lib/dom.js";
import { restoreTheme } from "./lib/theme.js";

const RETRY_MILLIS = 2000;

/** @type {Shell | undefined} */
let shell;

/** @param {Api.User} user */
function showDashboard(user) {
  shell = new Shell(user);
}

/** @param {string} [reason] */
function showLogin(reason) {
  document.title = "Log in · RotaMQ";
  document.body.replaceChildren(loginScreen(showDashboard, reason));
  document.querySelector("input")?.focus();
}

async function start() {
  try {
    showDashboard(await authenticate());
  } catch (error) {
    if (error instanceof ApiError && error.status === 401) return showLogin();
    document.body.replaceChildren(h("main.login", h("p.notice.warn", { role: "alert" }, describeError(error))));
    setTimeout(start, RETRY_MILLIS);
  }
}

async function dialogsClosed() {
  const dialog = document.querySelector("dialog[open]");
  if (!dialog) return;
  await new Promise((resolve) => dialog.addEventListener("close", resolve));
  await dialogsClosed();
}

onUnauthorized(async () => {
  if (!shell) return;
  shell.close();
  shell = undefined;
  // Adding the first user ends the access without a token, while its secret is still to be copied.
  await dialogsClosed();
  showLogin("The broker requires a valid token. Log in again.");
});
restoreTheme();
start();
