/** @import { Child } from "../lib/dom.js" */
import { h } from "../lib/dom.js";

/**
 * A button that shows further actions. It remembers whether it is open, because its view is rendered anew at each poll.
 * Tab and the arrow keys move through the actions, and Escape closes it.
 */
export class ActionMenu {
  #open = false;

  /** @param {Child[]} actions buttons and links */
  render(...actions) {
    const button = h("button", { type: "button", "aria-expanded": String(this.#open) }, "More");
    const list = h("div.list", { role: "group", "aria-label": "More actions", hidden: !this.#open }, actions);
    // `patch` keeps the elements that were rendered first, and so their listeners.
    const menu = h("div.more", button, list);
    const enabled = () => /** @type {HTMLElement[]} */ ([...list.querySelectorAll("a, button:enabled")]);
    /** @param {boolean} open */
    const show = (open) => {
      this.#open = open;
      button.ariaExpanded = String(open);
      list.hidden = !open;
    };
    const close = () => {
      button.focus();
      show(false);
    };
    button.addEventListener("click", () => {
      if (this.#open) return close();
      show(true);
      (enabled()[0] ?? button).focus();
    });
    // Before the action's own handler, so that its dialog gives the focus back to the button.
    list.addEventListener("click", close, { capture: true });
    // Safari would take the focus away, and so close the menu before the click.
    menu.addEventListener("mousedown", (event) => event.preventDefault());
    menu.addEventListener("focusout", ({ relatedTarget }) => {
      if (!(relatedTarget instanceof Node && menu.contains(relatedTarget))) show(false);
    });
    menu.addEventListener("keydown", (event) => {
      if (event.key === "Escape") return close();
      const next = target(event.key, enabled());
      if (!next) return;
      event.preventDefault();
      show(true);
      next.focus();
    });
    return menu;
  }
}

/** The action that a key moves the focus to. @param {string} key @param {HTMLElement[]} actions */
function target(key, actions) {
  const at = actions.findIndex((action) => action === document.activeElement);
  const index = { ArrowDown: (at + 1) % actions.length, ArrowUp: Math.max(at, 0) - 1, Home: 0, End: -1 }[key];
  return index === undefined ? undefined : actions.at(index);
}
