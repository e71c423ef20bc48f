// The storage nodes, with their drives and pools.

import { h, show } from "./dom.js";
import * as format from "./format.js";
import { badge, meter, pager, volumesButton } from "./parts.js";

const nearlyFullPercent = 90;

function cordoned(item) {
  return item.cordoned && h("span", { class: "chip" }, "Cordoned");
}

function usage(medium) {
  const percent = format.percent(medium.reservedBytes, medium.totalBytes);
  const facts = [medium.backend, medium.dataPercent !== undefined && `${medium.dataPercent}% written`, format.count(medium.replicas, "volume")];
  return [
    meter(percent, `Reserved on ${medium.name}`, percent >= nearlyFullPercent ? "warning" : "accent"),
    h("div", { class: "line spread" },
      h("small", {}, facts.filter(Boolean).join(" · ")),
      h("small", {}, `${format.bytes(medium.reservedBytes)} of ${format.bytes(medium.totalBytes)}`)),
  ];
}

function mediumItem(medium) {
  const hasProblem = medium.inUse && medium.level !== "healthy";
  return h("li", { "data-key": `${medium.kind}/${medium.name}` },
    h("div", { class: "line" },
      h("span", { class: "name" }, medium.name),
      h("small", {}, medium.model ?? medium.kind),
      cordoned(medium),
      hasProblem && badge(medium.level, medium.reason)),
    medium.inUse ? usage(medium) : h("small", {}, `Not claimed · ${medium.reason} · ${format.bytes(medium.totalBytes)}`));
}

function nodeCard(node) {
  return h("article", { class: "card node", "data-key": node.name },
    h("header", { class: "line" },
      h("h3", {}, volumesButton({ node: node.name }, { class: "link name", title: "Show the volumes of this node" }, node.name)),
      node.networkDomain && h("small", {}, node.networkDomain),
      cordoned(node),
      badge(node.level, node.reason)),
    node.media.length > 0 ? h("ul", {}, node.media.map(mediumItem)) : h("p", { class: "faint" }, "No drive or pool was found."));
}

export function showNodes(nodes, searched) {
  const empty = searched ? "No node matches the search." : "No storage node was found.";
  show("nodes",
    nodes.total > 0 ? h("div", { class: "grid" }, nodes.items.map(nodeCard)) : h("p", { class: "card empty" }, empty),
    pager(nodes, "nodePage", "Pages of nodes"));
}
