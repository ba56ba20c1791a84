/** @import { LoadResult } from "../lib/page.js" */
import { ApiError, describeError, logOut } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { Page } from "../lib/page.js";
import { toggleTheme } from "../lib/theme.js";
import { currentRoute } from "../lib/url.js";
import { MENU } from "../routes.js";
import { toasts } from "./dialogs.js";
import { Navigation } from "./navigation.js";
import { badge, heading, notice } from "./widgets.js";

/** The frame around the views: navigation, live status and notices. */
export class Shell {
  #listeners = new AbortController();
  #navigation;
  #notices = h("div.notices", { role: "status" });
  #main = h("main.stack", { tabindex: -1 });
  #live = h("button.quiet.live", { title: "Pause or resume live updates", onclick: () => this.#togglePause() });
  #page = new Page({}, () => {});

  /** @param {Api.User} user */
  constructor(user) {
    this.#navigation = new Navigation(user.version);
    const topBar = h(
      "header.topbar",
      h("span.muted", "Node ", h("strong", user.node)),
      this.#live,
      h("button.quiet", { onclick: toggleTheme, title: "Switch between light and dark" }, "Theme"),
      user.tokens && [
        badge(`${user.name} · ${user.role === "admin" ? "admin" : "read-only"}`),
        h("button.quiet", { onclick: logOut }, "Log out"),
      ],
    );
    document.body.replaceChildren(
      h("button.skip", { onclick: () => this.#main.focus() }, "Skip to content"),
      this.#navigation.element,
      h("div.content", topBar, this.#notices, this.#main),
      toasts,
    );
    const { signal } = this.#listeners;
    addEventListener("hashchange", () => this.#navigate(), { signal });
    addEventListener("keydown", focusSearch, { signal });
    this.#render();
  }

  close() {
    this.#listeners.abort();
    this.#page.close();
  }

  #navigate() {
    document.querySelector("dialog")?.close();
    this.#render();
    scrollTo(0, 0);
    this.#main.focus({ preventScroll: true });
  }

  #render() {
    const { view, params } = currentRoute();
    const section = MENU.flatMap((group) => group.sections).find((each) => Object.hasOwn(each.views, view));
    this.#navigation.show(section);
    document.title = `${section?.label ?? "Not found"} · RotaMQ`;
    this.#page.close();
    this.#page = new Page(params, (result) => this.#showResult(result));
    this.#main.replaceChildren();
    patch(this.#main, section?.views[view](this.#page) ?? heading("Page not found", "Pick a view from the menu."));
    this.#showResult({ unreachable: [] });
    this.#main.ariaBusy = "true";
    this.#page.refresh();
  }

  /** @param {LoadResult} result */
  #showResult({ unreachable, error }) {
    const nodes = [...new Set(unreachable)].join(", ");
    const state = this.#page.paused ? "Paused" : error ? "Retrying" : "Live";
    this.#live.hidden = !this.#page.live;
    this.#live.textContent = this.#live.dataset.state = state;
    this.#main.ariaBusy = "false";
    this.#main.classList.toggle("stale", Boolean(error));
    patch(
      this.#notices,
      Boolean(error) && notice("bad", describeError(error)),
      nodes && notice("warn", `No reply from ${nodes}. This view covers only the other nodes.`),
    );
    if (error && !(error instanceof ApiError)) reportError(error);
  }

  #togglePause() {
    this.#page.paused = !this.#page.paused;
    if (this.#page.paused) this.#live.textContent = this.#live.dataset.state = "Paused";
    else this.#page.refresh();
  }
}

/** @param {KeyboardEvent} event */
function focusSearch(event) {
  if (event.key !== "/" || document.activeElement?.matches("input, textarea, select")) return;
  const search = document.querySelector("input[type=search]");
  if (search instanceof HTMLElement) {
    event.preventDefault();
    search.focus();
  }
}
