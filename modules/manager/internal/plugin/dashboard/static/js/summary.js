// The four tiles at the top of the page.

import { h, show, svg } from "./dom.js";
import * as format from "./format.js";
import { levelNames, meter, volumesButton } from "./parts.js";

const historyLength = 60;

// bandwidths has the total of each recent snapshot.
const bandwidths = [];
let lastTime = "";

function tile(title, figure, unit, graphic, ...caption) {
  return h("div", { class: "tile card" },
    h("h2", {}, title),
    h("p", { class: "big" }, figure, " ", h("span", {}, unit)),
    h("div", { class: "graphic" }, graphic),
    h("p", { class: "caption" }, caption));
}

// shares draws a bar of [level, count] pairs. A single broken volume among thousands stays visible.
function shares(counts) {
  const present = counts.filter(([, count]) => count > 0);
  const total = present.reduce((sum, [, count]) => sum + count, 0);
  const smallest = 2;
  let x = 0;
  const parts = present.map(([level, count]) => {
    const width = smallest + ((100 - smallest * present.length) * count) / total;
    const part = svg("rect", { class: level, x, width, height: 1 });
    x += width;
    return part;
  });
  return svg("svg", { class: "shares", viewBox: "0 0 100 1", preserveAspectRatio: "none", "aria-hidden": "true" }, parts);
}

function volumesTile({ volumes, volumesAt }) {
  const counts = Object.keys(levelNames).map((level) => [level, volumesAt[level] ?? 0]);
  const legend = counts
    .filter(([, count]) => count > 0)
    .map(([level, count]) => volumesButton({ level }, { class: `link legend ${level}`, "data-key": level }, `${format.number(count)} ${levelNames[level]}`));
  return tile("Volumes", format.number(volumes), "", shares(counts), volumes > 0 ? legend : "None yet");
}

function nodesTile({ nodes, readyNodes, drives, pools }) {
  const graphic = shares([["broken", nodes - readyNodes], ["healthy", readyNodes]]);
  const media = pools > 0 ? `${format.count(drives, "drive")} and ${format.count(pools, "pool")}` : format.count(drives, "drive");
  return tile("Storage nodes", format.number(readyNodes), `of ${format.number(nodes)} ready`, graphic, `${media} in use`);
}

function capacityTile({ totalBytes, reservedBytes }) {
  const percent = format.percent(reservedBytes, totalBytes);
  return tile("Capacity", format.bytes(reservedBytes), `of ${format.bytes(totalBytes)}`, meter(percent, "Reserved capacity"), `${percent}% reserved`);
}

function sparkline(values) {
  const highest = 1.3 * Math.max(...values, 1);
  const step = 100 / Math.max(values.length - 1, 1);
  const points = values.map((value, index) => `${index * step},${19 - (19 * value) / highest}`).join(" ");
  return svg("svg", { class: "sparkline", viewBox: "0 0 100 20", preserveAspectRatio: "none", "aria-hidden": "true" },
    values.length > 1 && svg("polygon", { points: `0,20 ${points} 100,20` }),
    svg("polyline", { points }));
}

function ioTile({ io }, time) {
  if (!io) {
    return tile("I/O", "–", "", null, "No volume has been measured");
  }
  const bandwidth = io.read.bytesPerSecond + io.write.bytesPerSecond;
  if (time !== lastTime) {
    lastTime = time;
    bandwidths.push(bandwidth);
    bandwidths.splice(0, bandwidths.length - historyLength);
  }
  const operations = `${format.number(io.read.operationsPerSecond)} reads/s · ${format.number(io.write.operationsPerSecond)} writes/s`;
  return tile("I/O", `${format.bytes(bandwidth)}/s`, "", sparkline(bandwidths), operations);
}

export function showSummary(summary, time) {
  show("summary", volumesTile(summary), nodesTile(summary), capacityTile(summary), ioTile(summary, time));
}
