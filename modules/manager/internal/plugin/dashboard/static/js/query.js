// Keeps the filters, the pages and the open volume in the address, so that they outlive a reload.

export const query = new URLSearchParams(location.search);

// firstPageAfter names the page that begins again when a parameter changes.
const firstPageAfter = {
  search: "volumePage",
  level: "volumePage",
  reason: "volumePage",
  node: "volumePage",
  sort: "volumePage",
  nodeSearch: "nodePage",
};

// changeQuery sets parameters, and removes those whose value is empty.
export function changeQuery(changes) {
  for (const [name, value] of Object.entries(changes)) {
    query.delete(firstPageAfter[name] ?? name);
    if (value === "") {
      query.delete(name);
    } else {
      query.set(name, value);
    }
  }
  history.replaceState(null, "", query.size > 0 ? `?${query}` : location.pathname);
  fillControls();
}

// fillControls makes the search fields and the menus show the query.
export function fillControls() {
  for (const control of document.querySelectorAll("input[name], select[name]")) {
    const value = query.get(control.name) ?? "";
    if (control.value !== value) {
      control.value = value;
    }
  }
}
