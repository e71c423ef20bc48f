// Small elements that several sections use.

import { h, svg } from "./dom.js";
import * as format from "./format.js";

// Each level has a shape of its own, so that it does not depend on colour alone.
const shapes = {
  broken: "M5.5 5.5l5 5M10.5 5.5l-5 5",
  warning: "M8 4.5v4M8 11.2v.1",
  progress: "M8 4.5V8l2.5 1.5",
  unknown: "M5 8h6",
  healthy: "M5 8.3l2 2 4-4.3",
};

export const levelNames = { broken: "broken", warning: "at risk", progress: "in progress", unknown: "unknown", healthy: "healthy" };

export function icon(level) {
  return svg("svg", { class: `icon ${level}`, viewBox: "0 0 16 16", "aria-hidden": "true" },
    svg("circle", { cx: 8, cy: 8, r: 8 }),
    svg("path", { d: shapes[level] }));
}

export function badge(level, text) {
  return h("span", { class: `badge ${level}` }, icon(level), text);
}

export function meter(percent, label, level = "accent") {
  return h("progress", { class: level, max: 100, value: percent, "aria-label": label });
}

export function rebuildProgress(rebuild) {
  return h("div", { class: "rebuild" }, meter(rebuild.percent, "Rebuild", "progress"), h("small", {}, format.rebuild(rebuild)));
}

// queryButton changes the query when it is pressed.
export function queryButton(changes, attributes, ...children) {
  return h("button", { type: "button", "data-action": "query", "data-changes": JSON.stringify(changes), ...attributes }, children);
}

// volumesButton shows the volumes that a filter selects.
export function volumesButton(filter, attributes, ...children) {
  const changes = { search: "", level: "", reason: "", node: "", ...filter };
  return queryButton(changes, { class: "link", "data-focus": "volumes-title", ...attributes }, children);
}

export function command(text) {
  return h("div", { class: "command" },
    h("code", {}, text),
    h("button", { type: "button", "data-action": "copy", "aria-label": `Copy ${text}` }, "Copy"));
}

export function pager(list, parameter, label) {
  if (list.pages === 1) {
    return null;
  }
  // A disabled button would lose the focus, so these stay enabled and lead to the same page.
  const step = (text, page) => queryButton({ [parameter]: page }, { "aria-disabled": page === list.page && "true" }, text);
  const range = `${format.number(list.offset + 1)}–${format.number(list.offset + list.items.length)} of ${format.number(list.total)}`;
  return h("nav", { class: "pager", "aria-label": label },
    h("span", {}, range),
    step("Previous", Math.max(list.page - 1, 1)),
    step("Next", Math.min(list.page + 1, list.pages)));
}

export function table(titles, rows) {
  const figures = ["Size", "Read", "Write", "In flight"];
  const header = titles.map((title) => h("th", { scope: "col", class: figures.includes(title) && "figure" }, title));
  return h("table", {}, h("thead", {}, h("tr", {}, header)), h("tbody", {}, rows));
}

// ratesCell shows reads or writes, which are undefined if they were not measured.
export function ratesCell(rates) {
  if (!rates) {
    return h("td", { class: "figure faint", title: "Not measured" }, "–");
  }
  if (rates.operationsPerSecond === 0) {
    return h("td", { class: "figure faint" }, "idle");
  }
  const operations = rates.operationsPerSecond < 1 ? "<1" : format.number(rates.operationsPerSecond);
  return h("td", { class: "figure" },
    `${format.bytes(rates.bytesPerSecond)}/s`,
    h("small", {}, `${operations} IOPS · ${format.latency(rates.latencySeconds)}`));
}
