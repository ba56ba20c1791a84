/** @import { Get, Page } from "../lib/page.js" */
/** @import { Query } from "../lib/url.js" */
import { ActionMenu } from "../components/action-menu.js";
import { DeadLetters } from "../components/dead-letters.js";
import { groupActions } from "../components/group-actions.js";
import { groupOptions } from "../components/group-options.js";
import { GroupOverview } from "../components/group-overview.js";
import { JobList } from "../components/job-list.js";
import { flatten, optionList } from "../components/options.js";
import { groupProblems, groupState, problemNotice } from "../components/problems.js";
import { badge, card, empty, heading, link, name, tabs } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { groupId, groupKind, groupName } from "../lib/topics.js";
import { viewUrl } from "../lib/url.js";

/** @typedef {{ element: HTMLElement, query?: Query, update: (group: Api.Group, get: Get) => unknown }} Tab */

/**
 * By their name in the address.
 * @type {Record<string, { label: string, open: (page: Page) => Tab }>}
 */
const TABS = {
  overview: { label: "Overview", open: (page) => new GroupOverview(page) },
  jobs: { label: "Jobs", open: jobsTab },
  "dead-letters": { label: "Dead letters", open: deadLettersTab },
  options: { label: "Options", open: optionsTab },
};

/**
 * A plain or durable group.
 * @param {Page} page
 */
export function groupView(page) {
  const { share = "", filter } = page.params;
  const current = Object.hasOwn(TABS, page.params.tab) ? page.params.tab : "overview";
  const tab = TABS[current].open(page);
  const top = h("div.stack", heading(share, link("All groups", "groups")));
  top.classList.toggle("brief", current !== "overview");
  const menu = new ActionMenu();
  page.poll(1000, async (get) => {
    /** @type {Api.Group} */
    const group = await get("/group", { share, filter, limit: 1, ...tab.query });
    const problems = groupProblems(group).map((problem) => problemNotice(problem, group));
    patch(top, groupHeading(group, page, menu), problems, groupTabs(group, current));
    await tab.update(group, get);
  });
  return [top, tab.element];
}

/** @param {Api.Group} group @param {Page} page @param {ActionMenu} menu */
function groupHeading(group, page, menu) {
  const { stream } = group;
  const summary = h(
    "span.tags",
    name(groupName(group)),
    badge(groupKind(group)),
    badge(group.strategy),
    groupState(group),
    stream && link(`Stream ${stream}`, "stream", { stream }),
  );
  return heading(group.share, summary, groupActions(group, page, menu));
}

/** @param {Api.Group} group @param {string} current */
function groupTabs(group, current) {
  return tabs(
    "Group",
    Object.entries(TABS).map(([tab, { label }]) => ({
      label,
      href: viewUrl("group", { ...groupId(group), tab: tab === "overview" ? null : tab }),
      current: tab === current,
    })),
  );
}

/** @param {Page} page @returns {Tab} */
function jobsTab(page) {
  const jobs = new JobList(page);
  const plain = h(
    "section.card",
    { hidden: true },
    empty("A plain group keeps no record of its jobs", "Make it durable to list, retry and skip them."),
  );
  jobs.element.hidden = true;
  return {
    element: h("div", jobs.element, plain),
    update(group, get) {
      [jobs.element.hidden, plain.hidden] = [!group.durable, group.durable];
      return group.durable && jobs.update(group, get);
    },
  };
}

/** @param {Page} page @returns {Tab} */
function deadLettersTab(page) {
  const letters = new DeadLetters(page, {
    failedAt: "Worker",
    none: "Jobs that are given up wait here for a decision.",
  });
  return {
    element: letters.element,
    update(group, get) {
      const { waiting, stream, kept = stream !== null } = group["dead-letters"];
      return letters.update({ path: "/group/dead-letters", query: groupId(group), waiting, kept }, get);
    },
  };
}

/** @returns {Tab} */
function optionsTab() {
  const element = h("div");
  return { element, update: (group) => patch(element, optionsCard(group)) };
}

/** @param {Api.Group} group */
function optionsCard(group) {
  const values = flatten(group.settings);
  for (const key of group.automatic) values[key] = `auto (${values[key]})`;
  for (const key of group["lifted-limits"]) values[key] = "lifted while on disk";
  for (const key of /** @type {const} */ (["strategy", "key"])) {
    const origin = group[`${key}-origin`];
    if (origin && origin !== "the default") values[key] = `${values[key]} (${origin})`;
  }
  return card(
    "Options in force",
    group.retries && h("p.padded", group.retries),
    optionList(groupOptions(group.strategies), values),
  );
}
