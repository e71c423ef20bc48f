// Starts the page, and handles what the user does.

import { adoptToken } from "./api.js";
import { refresh, refreshUnlessPaused, togglePause } from "./page.js";
import { changeQuery, fillControls } from "./query.js";

const dialog = document.getElementById("details");

function ask(changes) {
  changeQuery(changes);
  refresh();
}

function closeDetails() {
  dialog.close();
  ask({ volume: "" });
}

// actions are named by the data-action of a button.
const actions = {
  query(button) {
    ask(JSON.parse(button.dataset.changes));
    if (button.dataset.focus) {
      const heading = document.getElementById(button.dataset.focus);
      heading.focus();
      heading.scrollIntoView();
    }
  },
  async copy(button) {
    const code = button.previousElementSibling;
    getSelection().selectAllChildren(code);
    try {
      await navigator.clipboard.writeText(code.textContent);
      button.textContent = "Copied";
    } catch {
      // The command stays selected, so the user can copy it.
    }
  },
  close: closeDetails,
  pause: togglePause,
};

document.addEventListener("click", (event) => {
  const button = event.target.closest("[data-action]");
  if (button) {
    actions[button.dataset.action](button);
  }
});

document.addEventListener("input", ({ target }) => ask({ [target.name]: target.value }));

document.addEventListener("keydown", (event) => {
  if (event.key === "/" && !event.target.matches("input") && !dialog.open) {
    event.preventDefault();
    document.querySelector("[name=search]").focus();
  }
});

// The event "close" would come too late, when the user may have selected the next volume.
dialog.addEventListener("cancel", closeDetails);

document.addEventListener("visibilitychange", refreshUnlessPaused);

// An address that differs only in its token does not reload the page.
addEventListener("hashchange", () => {
  adoptToken();
  refreshUnlessPaused();
});

adoptToken();
fillControls();
refresh();
