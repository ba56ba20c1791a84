import { plural } from "../lib/format.js";
import { badge, link, name } from "./widgets.js";

/** @param {Api.Bridge} bridge */
export function bridgeLink(bridge) {
  return link(name(bridge.name), "bridge", { bridge: bridge.name });
}

/** @param {Api.Bridge} bridge */
export function bridgeBadge({ state, problem }) {
  const label = state[0].toUpperCase() + state.slice(1);
  if (state === "connected") return badge(label, problem ? "warn" : "good");
  return badge(label, problem && state !== "removed" ? "bad" : "warn");
}

/**
 * The rows of "Needs attention" for one bridge.
 * @param {Api.Bridge} bridge
 */
export function bridgeRows(bridge) {
  const { problem, blocking, queue, "dead-letters": letters } = bridge;
  /** @param {string} label @param {"warn" | "bad"} tone @param {string} text @param {string} fix */
  const row = (label, tone, text, fix) => ({
    key: `${label} ${bridge.name}`,
    badge: badge(label, tone),
    where: bridgeLink(bridge),
    text,
    fix,
  });
  const queued = `${plural(queue.messages, "message")} queued.`;
  return [
    ...(problem ? [row("Bridge", bridge.connection ? "warn" : "bad", problem, queued)] : []),
    ...(blocking
      ? [row("Bridge blocked", "warn", `A message on ${blocking.topic} fails.`, "Skip it on its page.")]
      : []),
    ...(bridge.state === "paused" ? [row("Bridge paused", "warn", queued, "Resume it on its page.")] : []),
    ...(letters ? [row("Dead letters", "warn", plural(letters, "dead letter"), "Redrive or discard them.")] : []),
  ];
}
