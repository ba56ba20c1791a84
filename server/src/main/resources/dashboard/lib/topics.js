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
 * The query parameters that name a group.
 * @param {Api.GroupId} group
 */
export function groupId({ share, filter }) {
  return { share, filter };
}
