/** @import { Child } from "../lib/dom.js" */
import { isAdmin, request } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { form } from "./forms.js";
import { notice } from "./widgets.js";

const TOAST_MILLIS = 6000;

export const toasts = h("div.toasts", { role: "status" });

/** @param {string} text @param {import("./widgets.js").Tone} [tone] */
export function toast(text, tone = "good") {
  const element = toasts.appendChild(notice(tone, text));
  setTimeout(() => element.remove(), tone === "good" ? TOAST_MILLIS : 3 * TOAST_MILLIS);
}

/**
 * Sends a change, and shows its warnings, such as nodes that it did not reach.
 * @type {typeof request}
 */
export const change = async (method, path, options) => {
  const body = await request(method, path, options);
  if (body.unreachable?.length)
    toast(`No reply from ${body.unreachable.join(", ")}: the change may be missing there.`, "warn");
  for (const warning of body.warnings ?? []) toast(warning, "warn");
  return body;
};

/** @param {string} title @param {(close: () => void) => Child} content */
export function openDialog(title, content) {
  const dialog = h("dialog", { "aria-label": title });
  const body = content(() => dialog.close());
  // Without a form, the first button would take the focus, and that is at the end.
  const heading = h("h2", body instanceof HTMLFormElement ? {} : { tabindex: -1, autofocus: true }, title);
  dialog.append(h("div", heading, body));
  dialog.onclose = () => dialog.remove();
  document.body.appendChild(dialog).showModal();
  dialog.scrollTop = 0;
}

/**
 * A button that asks for confirmation before it acts, and is disabled for viewers.
 * @param {object} options
 * @param {string} options.label
 * @param {string} [options.confirm] the label of the dialog's button, if it differs
 * @param {string | false | null} [options.refusal] why the action is not available
 * @param {() => Child} options.question what will happen
 * @param {() => Child} [options.fields]
 * @param {boolean} [options.destructive]
 * @param {(values: Record<string, string>, outcome: HTMLElement) => Promise<string | HTMLElement>} options.run returns
 * the message of success, or a question that keeps the dialog open
 */
export function actionButton({ label, confirm = label, refusal, question, fields, destructive, run }) {
  /** @param {() => void} close */
  function confirmation(close) {
    const actions = h("button", { type: "button", autofocus: !fields, onclick: close }, "Cancel");
    /** @param {Record<string, string>} values @param {HTMLElement} outcome */
    async function submit(values, outcome) {
      const result = await run(values, outcome);
      if (typeof result !== "string") return result;
      toast(result);
      close();
      return null;
    }
    const element = form({ label: confirm, actions, submit }, h("p", question()), fields?.());
    element.classList.toggle("destructive", Boolean(destructive));
    return element;
  }
  const title = isAdmin() ? refusal || false : "Needs the admin role";
  const onclick = () => openDialog(label, confirmation);
  return h(
    destructive ? "button.danger" : "button",
    { type: "button", "data-key": destructive && label, disabled: Boolean(title), title, onclick },
    label,
  );
}
