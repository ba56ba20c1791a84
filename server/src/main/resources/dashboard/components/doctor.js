import { request } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { plural } from "../lib/format.js";
import { form } from "./forms.js";
import { table } from "./table.js";
import { badge, card, name, notice } from "./widgets.js";

/** @typedef {{ level: string, check: string, node: string | null, text: string, fix: string | null }} Finding */

/** The checks of `rotamq doctor`. They open connections between the nodes, so they run only on request. */
export function doctorCard() {
  const actions = h("small", "Ports, names, clocks, certificates, disks, file limits, versions and replicas.");
  return card("Doctor", form({ label: "Run checks", submit: runChecks, actions }));
}

async function runChecks() {
  /** @type {{ findings: Finding[] }} */
  const { findings } = await request("GET", "/doctor");
  const problems = ["error", "warning"].flatMap((level) => findings.filter((each) => each.level === level));
  return [
    notice(
      problems.length ? "warn" : "good",
      `${findings.length - problems.length} of ${plural(findings.length, "check")} passed.`,
    ),
    problems.length > 0 &&
      table(problems, (each) => `${each.node} ${each.text}`, {
        Check: (each) => badge(each.check, each.level === "error" ? "bad" : "warn"),
        Where: (each) => (each.node ? name(each.node) : "All nodes"),
        Finding: (each) => [h("bdi", each.text), h("small", `Fix: ${each.fix}`)],
      }),
  ];
}
