// A divider between two panes, which can be dragged or moved with the arrow keys.
import { el } from './dom.js';
import { onLanguageChange, t } from './language.js';
import { loadSetting, saveSetting } from './settings.js';

// `pane` returns the element before the divider, and `area` its container. The pane's size, as a percentage of the
// container, is written to the CSS variable `--NAME` and saved in local storage.
export function splitter(name, label, orientation, pane, area) {
  const [start, size, pointer] =
    orientation === 'vertical' ? ['left', 'width', 'clientX'] : ['top', 'height', 'clientY'];
  const box = element => element().getBoundingClientRect();
  const present = () => 100 * box(pane)[size] / box(area)[size];
  const set = wanted => {
    const share = Math.round(Math.min(Math.max(wanted, 5), 90));
    document.documentElement.style.setProperty(`--${name}`, `${share}%`);
    bar.setAttribute('aria-valuenow', share);
    saveSetting(name, share);
    dispatchEvent(new Event('resize'));
  };
  const bar = el('div', {
    class: ['splitter', name], role: 'separator', tabindex: '0', 'aria-label': t(label), 'aria-orientation': orientation,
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
  onLanguageChange(() => bar.setAttribute('aria-label', t(label)));
  const saved = Number(loadSetting(name));
  if (saved) set(saved);
  return bar;
}
