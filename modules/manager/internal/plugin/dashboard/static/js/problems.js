// The list of what needs attention.

import { h, show } from "./dom.js";
import * as format from "./format.js";
import { badge, command, icon, pager, queryButton, rebuildProgress, volumesButton } from "./parts.js";

function title(problem) {
  if (problem.volume) {
    return queryButton({ volume: problem.volume }, { class: "link name", "aria-haspopup": "dialog" }, problem.title);
  }
  return h("span", { class: "name" }, problem.title);
}

function related(problem) {
  if (problem.others) {
    return volumesButton({ level: problem.level, reason: problem.reason }, { "data-key": "others" }, `and ${format.count(problem.others, "more volume")}`);
  }
  return problem.node ? volumesButton({ node: problem.node }, {}, "Show volumes") : null;
}

function item(problem) {
  return h("li", { class: `problem ${problem.level}`, "data-key": problem.id },
    h("div", { class: "what" },
      h("div", { class: "line" },
        badge(problem.level, problem.reason),
        h("span", { class: "faint" }, problem.kind),
        title(problem),
        problem.since && h("span", { class: "faint" }, `for ${format.age(problem.since)}`),
        related(problem)),
      problem.message && h("p", {}, problem.message),
      problem.rebuild && rebuildProgress(problem.rebuild)),
    problem.command && command(problem.command));
}

// allClear does not promise health for what the page cannot see.
function allClear(incomplete) {
  if (incomplete) {
    return h("p", { class: "card clear" }, icon("unknown"), "No problem was found in what could be read.");
  }
  return h("p", { class: "card clear" }, icon("healthy"), "Nothing needs attention.");
}

export function showProblems(problems, incomplete) {
  document.title = problems.total > 0 ? `(${problems.total}) DISTORT` : "DISTORT";
  show("problem-count", problems.total > 0 && h("span", { class: "chip" }, format.count(problems.total, "item")));
  show("problems",
    problems.total > 0 ? h("ul", { class: "card" }, problems.items.map(item)) : allClear(incomplete),
    pager(problems, "problemPage", "Pages of problems"));
}
