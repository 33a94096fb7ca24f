// The small parts of cards: status tags, and tasks as chips.
import { el } from './dom.js';
import { t } from './language.js';

export const tag = (tone, text) => el('span', { class: ['tag', tone] }, text);

// Shows up to `limit` current tasks, and after them up to `pastLimit` from the task history.
export function taskChips(board, tasks, limit, pastLimit) {
  const shown = [
    ...tasks.filter(task => !task.isPast).slice(0, limit), ...tasks.filter(task => task.isPast).slice(0, pastLimit),
  ];
  return el('div', { class: 'bar tasks' },
    shown.map(task => el('button', {
      class: ['task', task.look, task.isPast && 'ended', board.chosen === task.id && 'chosen'],
      style: { '--hue': task.hue }, 'data-key': task.id, 'data-task': task.name, title: task.image,
      onclick: () => board.choose(task.id),
    }, task.name, ' ', el('small', { class: !task.word && 'sr-only' }, t(task.word || 'running')))),
    tasks.length > shown.length && el('span', { class: 'muted' }, t('{count} more', { count: tasks.length - shown.length })));
}

// Calls `redraw`, and moves each new task in from where its slot was before.
export function animateTaskMoves(container, redraw) {
  const chips = () => [...container.querySelectorAll('[data-task]')];
  const before = new Set(chips());
  const origins = new Map([...before].filter(chip => !chip.matches('.ended'))
    .map(chip => [chip.dataset.task, chip.getBoundingClientRect()]));
  redraw();
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) return;
  for (const chip of chips()) {
    const from = origins.get(chip.dataset.task);
    if (before.has(chip) || !from?.width) continue;
    const to = chip.getBoundingClientRect();
    chip.animate({ translate: [`${from.x - to.x}px ${from.y - to.y}px`, '0 0'] }, { duration: 800, easing: 'ease' });
  }
}
