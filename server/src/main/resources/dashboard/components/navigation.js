/** @import { Section } from "../routes.js" */
import { h } from "../lib/dom.js";
import { viewUrl } from "../lib/url.js";
import { MENU } from "../routes.js";
import { brand } from "./widgets.js";

/** The sidebar with the menu, which a narrow screen folds away behind a button. */
export class Navigation {
  /** @type {Map<Section, HTMLElement>} */
  #links = new Map(MENU.flatMap(({ sections }) => sections.map((section) => [section, sectionLink(section)])));
  #toggle = h("button.menu", { "aria-controls": "menu", onclick: () => this.#fold(this.#isOpen()) }, "Menu");

  /** @param {string} version */
  constructor(version) {
    const groups = MENU.map(({ title, sections }) =>
      h(
        "div",
        { role: "group", "aria-label": title },
        title && h("small", { "aria-hidden": "true" }, title),
        sections.map((section) => this.#links.get(section)),
      ),
    );
    // A click on the link of the present view changes no address.
    const menu = h("nav", { id: "menu", "aria-label": "Views", onclick: () => this.#fold(true) }, groups);
    this.element = h("aside.sidebar", h("div.heading", brand(), this.#toggle), menu, h("small", version));
  }

  /** @param {Section | undefined} current */
  show(current) {
    this.#links.forEach((link, section) => (link.ariaCurrent = section === current ? "page" : null));
    this.#fold(true);
  }

  /** @returns {boolean} */
  #isOpen() {
    return this.#toggle.ariaExpanded === "true";
  }

  /** @param {boolean} folded */
  #fold(folded) {
    this.#toggle.ariaExpanded = String(!folded);
  }
}

/** @param {Section} section */
function sectionLink({ label, icon, views }) {
  const namespace = "http://www.w3.org/2000/svg";
  const svg = document.createElementNS(namespace, "svg");
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.ariaHidden = "true";
  svg.appendChild(document.createElementNS(namespace, "path")).setAttribute("d", icon);
  return h("a", { href: viewUrl(Object.keys(views)[0]) }, svg, label);
}
