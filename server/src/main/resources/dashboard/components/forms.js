// Forms are built once per view and never patched, so live updates cannot disturb input.
/** @import { Attributes, Child } from "../lib/dom.js" */
import { describeError, isAdmin } from "../lib/api.js";
import { h, patch } from "../lib/dom.js";
import { notice } from "./widgets.js";

export const POSITION_HINT = "A time is an age such as 1h, or 2026-01-31 08:00 +01:00. Without a zone it is in UTC.";

let fieldCount = 0;

/** @param {string} name @param {Attributes} [attributes] */
export function input(name, attributes) {
  return h("input", { name, autocomplete: "off", autocapitalize: "off", spellcheck: "false", ...attributes });
}

/** @param {string} name @param {Record<string, string>} options labels by value @param {string} [selected] */
export function select(name, options, selected) {
  return h(
    "select",
    { name, "aria-label": name },
    Object.entries(options).map(([value, label]) => h("option", { value, selected: value === selected }, label)),
  );
}

/** @param {string} [selected] */
export function qosField(selected = "1") {
  return field("QoS", select("qos", { 0: "0: at most once", 1: "1: at least once", 2: "2: exactly once" }, selected));
}

/** @param {string} label @param {HTMLElement} control @param {Child} [hint] */
export function field(label, control, hint) {
  const id = (control.id = `field-${++fieldCount}`);
  control.ariaLabel = null;
  if (hint) control.setAttribute("aria-describedby", `${id}-hint`);
  return h("div.field", h("label", { for: id }, label), control, hint && h("small", { id: `${id}-hint` }, hint));
}

/** @param {string} label @param {string} name @param {boolean} [checked] */
export function checkbox(label, name, checked) {
  return h("label.check", input(name, { type: "checkbox", value: "true", checked }), label);
}

/**
 * Shows what `submit` returns or throws below the fields, which keep their values.
 * @param {object} options
 * @param {string} options.label of the submit button
 * @param {(values: Record<string, string>, outcome: HTMLElement) => Promise<Child | void>} options.submit may show
 * its progress in `outcome`
 * @param {boolean} [options.admin] whether the form is read-only for viewers
 * @param {Child} [options.actions] further buttons
 * @param {Child[]} fields
 */
export function form({ label, submit, admin, actions }, ...fields) {
  const disabled = admin && !isAdmin();
  const outcome = h("div.outcome", { role: "status" }, disabled && notice("neutral", "This needs the admin role."));
  const buttons = h("div.actions", h("button.primary", label), actions);
  const element = h("form", h("fieldset", { disabled }, fields, buttons), outcome);
  element.onsubmit = async (event) => {
    event.preventDefault();
    if (element.ariaBusy) return;
    element.ariaBusy = "true";
    patch(outcome);
    try {
      const values = [...new FormData(element)].map(([name, value]) => [name, String(value)]);
      patch(outcome, (await submit(Object.fromEntries(values), outcome)) ?? null);
    } catch (error) {
      patch(outcome, notice("bad", describeError(error)));
      outcome.scrollIntoView({ block: "nearest" });
    }
    element.ariaBusy = null;
  };
  return element;
}
