// Builds and updates DOM. Strings only ever become text nodes or attribute values.

/** @typedef {Node | string | number | false | null | undefined | Children} Child */
/** @typedef {Child[]} Children */
/** @typedef {Record<string, string | number | boolean | undefined | ((event: Event) => unknown)>} Attributes */

/** These would reverse or reorder the text after them, so they are shown as the command line shows them. */
const DIRECTION_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/g;

/**
 * Creates an element, such as `h("a.name", { href }, "text")`.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag | `${Tag}.${string}`} selector a tag and its classes
 * @param {Attributes | Child} [first]
 * @param {Child[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function h(selector, first, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElement(/** @type {Tag} */ (tag));
  if (classes.length) element.className = classes.join(" ");
  if (first && typeof first === "object" && !(first instanceof Node) && !Array.isArray(first)) {
    for (const [name, value] of Object.entries(first)) setAttribute(element, name, value);
  } else {
    children.unshift(first);
  }
  element.append(...toNodes(children));
  return element;
}

/**
 * Makes the parent's content equal to the children, reusing nodes so that focus, selection and scrolling survive.
 * Elements with a `data-key` are matched by it, others by order. Of event handlers, only `onclick` is updated.
 * @param {Element} parent
 * @param {Child[]} children
 */
export function patch(parent, ...children) {
  const unused = byIdentity([...parent.childNodes]);
  const wanted = [...byIdentity(toNodes(children))].map(([identity, next]) => {
    const current = unused.get(identity);
    unused.delete(identity);
    return current ? update(current, next) : next;
  });
  unused.forEach((node) => parent.removeChild(node));
  let position = parent.firstChild;
  for (const node of wanted) {
    // Moving the focused node would blur it, so the others move around it.
    if (node === position || node.contains(document.activeElement)) position = node.nextSibling;
    else parent.insertBefore(node, position);
  }
}

/** @param {Node[]} nodes */
function byIdentity(nodes) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  return new Map(
    nodes.map((node) => {
      const kind = node instanceof HTMLElement ? `${node.tagName} ${node.dataset.key ?? node.classList[0]}` : "text";
      counts.set(kind, (counts.get(kind) ?? 0) + 1);
      return [`${counts.get(kind)} ${kind}`, node];
    }),
  );
}

/** @param {Node} current @param {Node} next */
function update(current, next) {
  if (current instanceof HTMLElement && next instanceof HTMLElement) {
    for (const name of current.getAttributeNames()) {
      if (!next.hasAttribute(name)) current.removeAttribute(name);
    }
    for (const { name, value } of next.attributes) {
      if (current.getAttribute(name) !== value) setAttribute(current, name, value);
    }
    current.onclick = next.onclick;
    patch(current, [...next.childNodes]);
  } else if (current.nodeValue !== next.nodeValue) {
    current.nodeValue = next.nodeValue;
  }
  return current;
}

/** @param {HTMLElement} element @param {string} name @param {Attributes[string]} value */
function setAttribute(element, name, value) {
  if (value === undefined || value === false) return;
  if (typeof value === "function") Object.assign(element, { [name]: value });
  // The content security policy allows the CSSOM, but not style attributes.
  else if (name === "style") element.style.cssText = String(value);
  else if (name === "title") element.title = readable(String(value));
  else element.setAttribute(name, value === true ? "" : String(value));
}

/** @param {Child} child @returns {Node[]} */
function toNodes(child) {
  if (Array.isArray(child)) return child.flatMap(toNodes);
  if (child instanceof Node) return [child];
  return child || child === 0 ? [document.createTextNode(readable(String(child)))] : [];
}

/** @param {string} text */
function readable(text) {
  return text.replace(DIRECTION_CONTROLS, (control) => `\\u${control.charCodeAt(0).toString(16)}`);
}
