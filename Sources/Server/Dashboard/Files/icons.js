// Line icons on a grid of 16 by 16 units.
import { el } from './dom.js';

const iconPaths = {
  play: 'M4.5 2.8v10.4L13 8z',
  pause: 'M4 3h2v10H4zM10 3h2v10h-2z',
  step: 'M3 3.2v9.6L10 8zM13 3v10',
  more: 'M2.7 7.7h.6v.6h-.6zM7.7 7.7h.6v.6h-.6zM12.7 7.7h.6v.6h-.6z',
  close: 'M4 4l8 8M12 4l-8 8',
  check: 'M3 8.5l3.2 3.2L13 4.5',
  lessons: 'M8 4C6.5 2.8 4 2.6 1.8 3v9.5c2.2-.4 4.7-.2 6.2 1 1.5-1.2 4-1.4 6.2-1V3C12 2.6 9.5 2.8 8 4v9.5',
  terminal: 'M2.5 4l4 4-4 4M8.5 12.5h5',
  present: 'M1.8 2.5h12.4v8H1.8zM8 10.5V12l-3 2M8 12l3 2',
  moon: 'M13.5 9.5A5.8 5.8 0 1 1 6.5 2.5a5.2 5.2 0 0 0 7 7z',
  manager: 'M6 2h4v3.5H6zM2 10.5h4V14H2zM10 10.5h4V14h-4zM8 5.5V8M4 10.5V8h8v2.5',
  worker: 'M2.5 3h11v10h-11zM2.5 8h11M5 5.5h.1M5 10.5h.1',
};

export function icon(name) {
  return el('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': true }, el('path', { d: iconPaths[name] }));
}

// Returns a button that shows only an icon. The label is its tooltip and its accessible name.
export function iconButton(name, label, onclick, attributes = {}) {
  const naming = { 'aria-label': label, title: label };
  return el('button', { class: 'quiet icon-only', onclick, ...naming, ...attributes }, icon(name));
}
