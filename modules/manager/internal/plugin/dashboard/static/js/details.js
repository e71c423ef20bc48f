// The dialog with all that is known of one volume.

import { h, show } from "./dom.js";
import * as format from "./format.js";
import { badge, command, icon, ratesCell, rebuildProgress, table } from "./parts.js";

// stepStates has a level and a word for each state of kubectl distort explain.
const stepStates = {
  ok: ["healthy", "passed"],
  waiting: ["progress", "in progress"],
  broken: ["broken", "broken"],
  unknown: ["unknown", "not readable"],
  unused: ["unknown", "not needed"],
  "not reached": ["unknown", "not reached"],
};

function section(title, ...children) {
  return h("section", { "data-key": title }, h("h3", {}, title), children);
}

// facts takes [title, value] pairs, and leaves out those without a value.
function facts(...pairs) {
  return h("dl", {}, pairs.filter(([, value]) => value).map(([title, value]) => [h("dt", {}, title), h("dd", {}, value)]));
}

function health(volume) {
  return h("div", { class: `diagnosis ${volume.level}`, "data-key": "health" },
    h("div", { class: "line" }, badge(volume.level, volume.reason), volume.since && h("span", { class: "faint" }, `for ${format.age(volume.since)}`)),
    volume.message && h("p", {}, volume.message),
    volume.rebuild && rebuildProgress(volume.rebuild),
    volume.command && command(volume.command));
}

function overview(volume) {
  return facts(
    ["Volume", volume.name],
    ["Size", format.bytes(volume.bytes)],
    ["Backend", volume.backend],
    ["Pods", volume.pods?.map((pod) => `${pod.name} (${pod.node ? `${pod.phase} on ${pod.node}` : pod.phase})`).join(", ")],
    ["NFS server", volume.shared && (volume.shared.server ?? "none")],
    ["NFS clients", volume.shared?.clients?.join(", ")],
    ["Second node", volume.secondNode?.node]);
}

function replicas(volume) {
  const loads = (volume.loads ?? []).flatMap((load) => load.replicas ?? []);
  const rows = volume.replicas.map((replica) => {
    // A volume without a mirror has no figures of its replica, whose I/O is that of the volume.
    const load = loads.length > 0 ? loads.find(({ name }) => name === replica.name) : volume.replicas.length === 1 && volume.io;
    return h("tr", { "data-key": replica.name },
      h("th", { scope: "row", title: replica.name }, replica.node ?? "–", h("small", {}, replica.medium)),
      h("td", {}, badge(replica.level, replica.state), replica.message && h("small", {}, replica.message)),
      ratesCell(load?.read),
      ratesCell(load?.write));
  });
  return section(`Replicas (${volume.current} current)`, h("div", { class: "card scrolls" }, table(["Node", "State", "Read", "Write"], rows)));
}

function loadRow(node, role, load) {
  const notes = [role, load.waiting && "waiting", load.limited && "near its limit"];
  return h("tr", {},
    h("th", { scope: "row" }, node, h("small", {}, notes.filter(Boolean).join(" · "))),
    h("td", { class: "figure" }, format.number(load.inFlight)),
    ratesCell(load.read),
    ratesCell(load.write));
}

function io(loads) {
  const rows = loads.map((load) => [
    load.node !== "" && loadRow(load.node, load.clients ? "NFS server" : load.via && `via ${load.via}`, load),
    load.clients?.map((client) => loadRow(client.node, "NFS client", client)),
  ]);
  return section("I/O by node", h("div", { class: "card scrolls" }, table(["Node", "In flight", "Read", "Write"], rows)));
}

function step({ boundary, state, message }) {
  const [level, word] = stepStates[state];
  return h("li", { class: level, "data-key": boundary },
    icon(level),
    h("strong", {}, boundary),
    h("span", { class: "state" }, word),
    h("span", { class: "faint" }, message));
}

function evidence({ object, condition, reason, message }) {
  return [object, [condition, reason].filter(Boolean).join(", "), message].filter(Boolean).join(": ");
}

function explanation({ verdict, owner }) {
  return section("What explain says",
    h("ol", { class: "steps" }, verdict.steps.map(step)),
    facts(
      ["Acts next", owner],
      ["Evidence", verdict.evidence?.map((one) => h("p", {}, evidence(one)))],
      ["Note", verdict.note],
      ["Not readable", verdict.unreadable?.map(({ kind, error }) => h("p", {}, `${kind}: ${error}`))]));
}

// showDetails closes the dialog if the ID is null. The volume is undefined if it does not exist.
export function showDetails(id, volume, notice) {
  const dialog = document.getElementById("details");
  if (id === null) {
    dialog.close();
    return;
  }
  show("details-title", volume?.claim ?? id);
  if (volume) {
    show("details-body",
      notice,
      health(volume),
      overview(volume),
      volume.verdict && explanation(volume),
      volume.replicas && replicas(volume),
      volume.loads && io(volume.loads));
  } else {
    show("details-body", notice, h("p", { class: "empty" }, "This volume does not exist any more."));
  }
  if (!dialog.open) {
    dialog.showModal();
  }
}
