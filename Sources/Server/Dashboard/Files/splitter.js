// A bar between two panes that the pointer or the arrow keys move.
import { el } from './dom.js';

// `pane` gives the element before the bar, and `area` the one that the share is of. The CSS variable `--NAME` gets that
// share in per cent, and the browser keeps it.
export function splitter(name, label, orientation, pane, area) {
  const [start, size, pointer] =
    orientation === 'vertical' ? ['left', 'width', 'clientX'] : ['top', 'height', 'clientY'];
  const box = element => element().getBoundingClientRect();
  const present = () => 100 * box(pane)[size] / box(area)[size];
  const set = wanted => {
    const share = Math.round(Math.min(Math.max(wanted, 5), 90));
    document.documentElement.style.setProperty(`--${name}`, `${share}%`);
    bar.setAttribute('aria-valuenow', share);
    withStorage(storage => storage.setItem(name, share));
    dispatchEvent(new Event('resize'));
  };
  const bar = el('div', {
    class: ['splitter', name], role: 'separator', tabindex: '0', 'aria-label': label, 'aria-orientation': orientation,
    'aria-valuenow': '50', onfocus: () => bar.setAttribute('aria-valuenow', Math.round(present())),
    onpointerdown: event => bar.setPointerCapture(event.pointerId),
    onpointermove: event => {
      if (bar.hasPointerCapture(event.pointerId)) set(100 * (event[pointer] - box(pane)[start]) / box(area)[size]);
    },
    onkeydown: event => {
      const step = { ArrowLeft: -3, ArrowUp: -3, ArrowRight: 3, ArrowDown: 3 }[event.key];
      if (!step) return;
      event.preventDefault();
      set(present() + step);
    },
  });
  withStorage(storage => storage.getItem(name) && set(Number(storage.getItem(name))));
  return bar;
}

function withStorage(use) {
  try {
    use(localStorage);
  } catch {
    // Where the browser keeps nothing, sizes last until the page is left.
  }
}
