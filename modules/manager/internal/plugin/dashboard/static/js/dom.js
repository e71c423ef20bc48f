// Builds elements, and updates the page in place. A string always becomes a text node, so it can never become markup.

// h builds an HTML element. Attributes and children that are false, null or undefined are left out.
export function h(tag, attributes, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

// svg is h for an SVG element.
export function svg(tag, attributes, ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

function isPresent(value) {
  return value !== false && value !== null && value !== undefined;
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (isPresent(value)) {
      element.setAttribute(name, value);
    }
  }
  element.append(...children.flat(Infinity).filter(isPresent));
  return element;
}

// show gives the element with that ID these children. It keeps the nodes that it can, so that the focus and a selection outlive a refresh.
export function show(id, ...children) {
  const focused = document.activeElement;
  updateChildren(document.getElementById(id), h("div", {}, children));
  // An element loses the focus when it is moved.
  if (focused?.isConnected && focused !== document.activeElement) {
    focused.focus({ preventScroll: true });
  }
}

// identity is the same for nodes of which one can be updated to the other. Items of lists have a data-key.
function identity(node) {
  return `${node.nodeName} ${node.dataset?.key ?? ""}`;
}

function updateChildren(shown, wanted) {
  const unused = [...shown.childNodes];
  const children = [...wanted.childNodes].map((child) => {
    const index = unused.findIndex((old) => identity(old) === identity(child));
    if (index < 0) {
      return child;
    }
    const [old] = unused.splice(index, 1);
    updateNode(old, child);
    return old;
  });
  unused.forEach((old) => old.remove());
  children.forEach((child, index) => {
    if (shown.childNodes[index] !== child) {
      shown.insertBefore(child, shown.childNodes[index] ?? null);
    }
  });
}

function updateNode(shown, wanted) {
  if (shown.nodeType === Node.TEXT_NODE) {
    if (shown.data !== wanted.data) {
      shown.data = wanted.data;
    }
    return;
  }
  for (const name of shown.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) {
      shown.removeAttribute(name);
    }
  }
  for (const { name, value } of wanted.attributes) {
    if (shown.getAttribute(name) !== value) {
      shown.setAttribute(name, value);
    }
  }
  updateChildren(shown, wanted);
}
