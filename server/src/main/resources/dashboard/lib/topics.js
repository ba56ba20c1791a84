/** @param {{ share: string, filter: string }} group */
export function groupName({ share, filter }) {
  return `$share/${share}/${filter}`;
}

/**
 * The group of a shared subscription; null for a plain one.
 * @param {string} subscription
 */
export function parseGroup(subscription) {
  const match = /^(?:\$share\/([^/]+)|\$queue)\/(.+)$/s.exec(subscription);
  return match && { share: match[1] ?? "$queue", filter: match[2] };
}

/**
 * The bridge whose queue a session is; null for a client's session.
 * @param {string} clientId
 */
export function bridgeOf(clientId) {
  return /^\$bridge\/(.+)$/s.exec(clientId)?.[1] ?? null;
}

/**
 * Whether a bridge only keeps its state in this subscription, which no message matches.
 * @param {string} clientId @param {string} filter
 */
export function isBridgeState(clientId, filter) {
  return bridgeOf(clientId) !== null && filter.startsWith("$SYS/bridges/");
}

/**
 * The query parameters that name a group.
 * @param {Api.GroupId} group
 */
export function groupId({ share, filter }) {
  return { share, filter };
}

/** @param {{ durable: boolean, deleted: boolean }} group */
export function groupKind({ durable, deleted }) {
  if (deleted) return "deleted";
  return durable ? "durable" : "plain";
}
