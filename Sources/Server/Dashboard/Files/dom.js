// Making elements, and changing the page with few touches. A string only ever becomes text, never markup.

const listenersOf = new WeakMap();
const drawnTags = new Set(['svg', 'path', 'line', 'g', 'circle', 'rect', 'text', 'tspan', 'polygon', 'polyline']);

export const byId = id => document.getElementById(id);

// An element. `onclick` and the like are listeners, `style` is an object, and null or false is left out.
export function el(tag, attributes, ...children) {
  const element = drawnTags.has(tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  const listeners = {};
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value == null || value === false) continue;
    if (name.startsWith('on')) listeners[name.slice(2)] = value;
    else if (name === 'style') for (const [key, text] of Object.entries(value)) element.style.setProperty(key, text);
    else element.setAttribute(name, Array.isArray(value) ? value.filter(Boolean).join(' ') : value);
  }
  setListeners(element, listeners);
  element.append(...asNodes(children));
  return element;
}

// Gives a parent these children, but keeps the elements that it has where it can, and with them focus and selection.
// Elements are matched by `data-key`, those without one by their order. An open menu stays.
export function patch(parent, ...children) {
  const keyOf = node => `${node.nodeName} ${node.dataset?.key ?? ''}`;
  const spare = groupBy([...parent.childNodes].filter(node => node.id !== 'open-menu'), keyOf);
  const wanted = asNodes(children).map(fresh => {
    const old = spare.get(keyOf(fresh))?.shift();
    return old ? imitate(old, fresh) : fresh;
  });
  for (const left of spare.values()) for (const node of left) node.remove();
  let place = parent.firstChild;
  for (const node of wanted) {
    if (node === place) place = place.nextSibling;
    else parent.insertBefore(node, place);
  }
}

export function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
}

function asNodes(children) {
  return children.flat(Infinity).filter(child => child != null && child !== false && child !== '')
    .map(child => child instanceof Node ? child : document.createTextNode(child));
}

function imitate(old, fresh) {
  if (old instanceof Text) {
    if (old.data !== fresh.data) old.data = fresh.data;
    return old;
  }
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const name of fresh.getAttributeNames()) {
    const value = fresh.getAttribute(name);
    if (old.getAttribute(name) === value) continue;
    // The page's policy forbids the attribute, not the property.
    if (name === 'style') old.style.cssText = value;
    else old.setAttribute(name, value);
  }
  setListeners(old, listenersOf.get(fresh) ?? {});
  patch(old, [...fresh.childNodes]);
  return old;
}

function setListeners(element, listeners) {
  listenersOf.set(element, listeners);
  for (const type of Object.keys(listeners)) element.addEventListener(type, callListener);
}

function callListener(event) {
  listenersOf.get(event.currentTarget)[event.type]?.(event);
}
