// Refreshes the page from the command's answers.

import { fetchView } from "./api.js";
import { showDetails } from "./details.js";
import { show } from "./dom.js";
import { showNodes } from "./nodes.js";
import { showProblems } from "./problems.js";
import { query } from "./query.js";
import { ioNotice, showStatus, staleNotice } from "./status.js";
import { showSummary } from "./summary.js";
import { showVolumes } from "./volumes.js";

const intervalMilliseconds = 1000;

// last is the last good answer, which stays on the page while newer requests fail.
let last = {};
let paused = false;
let timer = 0;
let latestRequest = 0;

function render(state, asked) {
  const { page, status } = state;
  showStatus(state);
  if (!page) {
    return;
  }
  const incomplete = staleNotice(state) || status.forbidden || status.missing;
  document.getElementById("content").hidden = false;
  showSummary(page.summary, status.time);
  showProblems(page.problems, incomplete);
  showNodes(page.nodes, asked.has("nodeSearch"));
  showVolumes(page.volumes, asked, ioNotice(status));
  // The details of an old answer may be those of another volume.
  const wanted = query.get("volume");
  showDetails(wanted === asked.get("volume") ? wanted : null, page.selected, staleNotice(state));
}

// refresh asks at once, and then after each interval while the page is visible and not paused.
export async function refresh() {
  clearTimeout(timer);
  const request = ++latestRequest;
  const asked = new URLSearchParams(query);
  const answer = await fetchView(asked);
  if (request !== latestRequest) {
    return;
  }
  if (!paused && !document.hidden) {
    timer = setTimeout(refresh, intervalMilliseconds);
  }
  if (!answer.failure) {
    last = { answer, asked };
  }
  render({ ...last.answer, ...answer, paused }, last.asked);
}

export function togglePause() {
  paused = !paused;
  show("pause", paused ? "Resume" : "Pause");
  refresh();
}

export function refreshUnlessPaused() {
  if (!paused) {
    refresh();
  }
}
