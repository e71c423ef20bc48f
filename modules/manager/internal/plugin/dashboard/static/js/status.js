// Says how far the page can be trusted: whether its data are fresh and complete.

import { h, show } from "./dom.js";
import * as format from "./format.js";
import { badge, icon } from "./parts.js";

function notice(level, title, ...texts) {
  return h("div", { class: `notice ${level}`, "data-key": title },
    icon(level),
    h("div", {}, h("strong", {}, title), texts.filter(Boolean).map((text) => h("p", {}, text))));
}

function dataTime(status) {
  return status?.time && `The page shows the cluster as it was at ${format.clock(status.time)}.`;
}

// staleNotice is null while the data are fresh.
export function staleNotice({ status, failure, reason }) {
  switch (failure) {
    case "token":
      return notice("broken", "This page has no valid token", "Open the address that kubectl distort dashboard has printed. Each start prints a new one.", dataTime(status));
    case "stopped":
      return notice("broken", "kubectl distort dashboard does not answer", "Start it again, and open its new address.", dataTime(status));
    case "query":
      return notice("broken", "The address of this page is not valid", reason, dataTime(status));
  }
  if (status.error) {
    return notice("broken", "The API server cannot be read", status.error, dataTime(status));
  }
  if (status.stale) {
    return notice("warning", "The data are stale", "The dashboard is waiting for newer ones.", dataTime(status));
  }
  if (!status.time) {
    return notice("progress", "Reading the cluster", status.loading && `Waiting for: ${status.loading.join(", ")}.`);
  }
  return null;
}

function gapNotices(status) {
  return [
    status.forbidden && notice("warning", "Permissions are missing", `You may not list: ${status.forbidden.join(", ")}. The page can miss volumes and problems.`),
    status.missing && notice("warning", "DISTORT is not installed completely", `The cluster does not have: ${status.missing.join(", ")}.`),
    status.polled && notice("unknown", `Some data can be ${status.pollSeconds} seconds old`, `You may not watch: ${status.polled.join(", ")}.`),
  ];
}

// ioNotice is null if the I/O of all nodes is known.
export function ioNotice(status) {
  if (!status.ioErrors) {
    return null;
  }
  const more = status.moreIOErrors && `The same holds for ${format.count(status.moreIOErrors, "more node")}.`;
  return notice("unknown", "Some I/O cannot be measured", ...status.ioErrors, more);
}

function freshness({ status, failure, paused }) {
  if (failure) {
    return badge("broken", "Disconnected");
  }
  if (paused) {
    return badge("unknown", "Paused");
  }
  if (status.stale || status.error) {
    return badge("warning", "Stale");
  }
  return status.time ? badge("healthy", "Live") : badge("progress", "Loading");
}

export function showStatus(state) {
  const { status } = state;
  const stale = staleNotice(state);
  show("freshness", freshness(state));
  show("notices", stale, status && gapNotices(status));
  document.body.classList.toggle("stale", stale !== null);
  if (status) {
    show("cluster", status.namespace ? `${status.cluster} · namespace ${status.namespace}` : status.cluster);
  }
}
