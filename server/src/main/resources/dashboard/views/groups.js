/** @import { Page } from "../lib/page.js" */
import { select } from "../components/forms.js";
import { createGroupButton } from "../components/group-actions.js";
import { PagedList } from "../components/paged-list.js";
import { groupLink, groupState, problemNotice } from "../components/problems.js";
import { table } from "../components/table.js";
import { bar, breakable, empty, heading } from "../components/widgets.js";
import { h, patch } from "../lib/dom.js";
import { NONE, duration, number } from "../lib/format.js";
import { Rates, sum } from "../lib/rates.js";
import { groupKind, groupName } from "../lib/topics.js";

/** @param {Page} page */
export function groupsView(page) {
  const rates = new Rates();
  const list = new PagedList(
    page,
    { title: "Groups" },
    select("problems", { "": "Any state", true: "With problems" }),
    select("sort", { name: "By name", backlog: "Largest backlog first" }),
  );
  const problems = h("div.stack");
  page.poll(2000, async (get) => {
    /** @type {Api.GroupList} */
    const groups = await get("/groups", list.query);
    rates.record(groups.unreachable?.length ? [] : groups.items.map((group) => [groupName(group), group.delivered]));
    list.show(groups, (items) => groupsTable(items, rates), noGroups());
    patch(
      problems,
      groups.problems?.map((problem) => problemNotice(problem)),
    );
  });
  return [
    heading("Groups", "Each message goes to one worker of each matching group, plain or durable.", createGroupButton()),
    problems,
    list.element,
  ];
}

/** @param {Api.GroupSummary[]} groups @param {Rates} rates */
function groupsTable(groups, rates) {
  const largest = Math.max(...groups.map((group) => group.waiting.messages));
  return table(groups, groupName, {
    Group: groupLink,
    State: groupState,
    Type: (group) => [breakable(group.strategy), h("small", groupKind(group))],
    Workers: (group) => `${number(group.connected)} of ${number(group.members)}`,
    Backlog: ({ waiting }) => bar(waiting.messages, largest, number(waiting.messages)),
    "Oldest job": ({ scale }) => (scale["oldest-job-seconds"] ? duration(scale["oldest-job-seconds"]) : NONE),
    "Delivered / s": (group) => rates.perSecond(groupName(group)),
    Failing: (group) => group.failing?.jobs ?? null,
    "Dead letters": (group) => group["dead-letters"].waiting,
    Dropped: (group) => sum(Object.values(group.dropped)),
  });
}

export function noGroups() {
  return empty(
    "No groups yet",
    "A plain group appears when its first worker subscribes. A durable one also collects jobs without workers:",
    "rotamq groups create jobs 'jobs/#'",
  );
}
