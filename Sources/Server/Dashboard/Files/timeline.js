// The time line: where the page stands in the history, and the marks of elections, failures, deploys and repairs.
import { byId, el, patch } from './dom.js';
import { countUpTo } from './film.js';

export const markSigns = { election: '★', failure: '✕', deploy: '▲', repair: '✓' };

// Milliseconds as a clock shows them: 1:05, 2:01:05, 3d 2:01:05.
export function clockText(at, decimals = 0) {
  const days = Math.floor(at / 86_400_000);
  const time = new Date(at).toISOString().slice(11, decimals ? 20 + decimals : 19);
  return days ? `${days}d ${time}` : time.replace(/^(00:)?0?/, '');
}

export function wireTimeline(board) {
  const scrub = byId('scrub');
  // The lab has gone on a little since the line was drawn.
  const isAtEnd = () => scrub.max - scrub.value < 1 && board.film.end - scrub.max < (scrub.max - scrub.min) / 10;
  scrub.oninput = () => board.seek(isAtEnd() ? null : scrub.valueAsNumber);
  byId('earlier').onclick = () =>
    board.seek(board.film.marks.findLast(mark => mark.shownAt < board.at)?.shownAt ?? board.film.start);
  byId('later').onclick = () => board.seek(board.film.marks.find(mark => mark.shownAt > board.at)?.shownAt ?? null);
  byId('now').onclick = () => board.seek(null);
  byId('span').onchange = () => board.redraw();
}

export function drawTimeline(board) {
  const { film, at } = board;
  const scrub = byId('scrub');
  const span = Number(byId('span').value);
  // In the past a short line stays where it is, until the instant shown leaves it.
  const stays = board.isPast && at >= scrub.min && at <= Number(scrub.min) + span;
  const from = Math.max(film.start, Math.min(film.end - span, stays ? scrub.min : at - span / 2));
  const to = Math.min(film.end, from + span);
  Object.assign(scrub, { min: from, max: to, value: at });
  scrub.setAttribute('aria-valuetext', board.isPast ? clockText(at) : byId('now').textContent);
  patch(byId('clock'), clockText(at));
  byId('now').classList.toggle('primary', board.isPast);

  const share = mark => 100 * (mark.at - from) / (to - from || 1);
  const within = film.marks.slice(countUpTo(film.marks, from - 1), countUpTo(film.marks, to));
  const apart = new Map(within.reverse().map(mark => [`${mark.kind} ${Math.round(share(mark))}`, mark]));
  patch(byId('marks'), [...apart.values()].map(mark => el('span', {
    class: mark.kind, 'data-key': mark.number, title: `${clockText(mark.at)} ${mark.text}`,
    style: { left: `${share(mark).toFixed(1)}%` }, onclick: () => board.seek(mark.shownAt),
  }, markSigns[mark.kind])));
}
