// The table of volumes.

import { h, show } from "./dom.js";
import * as format from "./format.js";
import { badge, icon, pager, queryButton, ratesCell, rebuildProgress, table } from "./parts.js";

const namedNodes = 3;

function someNodes(nodes) {
  const more = nodes.length - namedNodes;
  return nodes.slice(0, namedNodes).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

function replicaChip(replica) {
  const showsState = replica.level !== "healthy" && replica.node;
  return h("span", { class: `replica ${replica.level}`, "data-key": replica.name, title: replica.medium },
    icon(replica.level),
    replica.node ?? replica.state,
    showsState && h("small", {}, replica.state));
}

function users({ shared, secondNode, usedOn }) {
  if (shared?.clients) {
    return [someNodes(shared.clients), h("small", {}, shared.server ? `shared by a server on ${shared.server}` : "shared; no server runs")];
  }
  if (!usedOn) {
    return h("span", { class: "faint" }, "–");
  }
  return [someNodes(usedOn), secondNode?.via && h("small", {}, `${secondNode.node} via ${secondNode.via}`)];
}

function row(volume) {
  return h("tr", { "data-key": volume.id },
    h("th", { scope: "row" },
      queryButton({ volume: volume.id }, { class: "link name", "aria-haspopup": "dialog" }, volume.claim ?? volume.name),
      h("small", {}, [format.bytes(volume.bytes), volume.backend].filter(Boolean).join(" · "))),
    h("td", {},
      badge(volume.level, volume.reason),
      volume.io?.limited && h("small", {}, "near its I/O limit"),
      volume.io?.discardsPerSecond && h("small", {}, "discarding"),
      volume.rebuild && rebuildProgress(volume.rebuild)),
    h("td", {}, h("div", { class: "line" }, (volume.replicas ?? []).map(replicaChip))),
    h("td", {}, users(volume)),
    ratesCell(volume.io?.read),
    ratesCell(volume.io?.write));
}

// filterChips show the filters that have no control of their own.
function filterChips(query) {
  return ["node", "reason"]
    .filter((name) => query.has(name))
    .map((name) => queryButton({ [name]: "" },
      { class: "filter", "data-key": name, "data-focus": "volumes-title", "aria-label": `Remove the filter ${name} ${query.get(name)}` },
      `${name}: ${query.get(name)} ×`));
}

export function showVolumes(volumes, query, notice) {
  const filtered = ["search", "level", "reason", "node"].some((name) => query.has(name));
  const empty = h("p", { class: "card empty" }, filtered ? "No volume matches the filters." : "No volume was found.");
  const titles = ["Claim", "Health", "Replicas", "Used on", "Read", "Write"];
  show("filters", filterChips(query));
  show("volumes",
    volumes.total > 0 ? h("div", { class: "card scrolls" }, table(titles, volumes.items.map(row))) : empty,
    pager(volumes, "volumePage", "Pages of volumes"),
    notice);
}
