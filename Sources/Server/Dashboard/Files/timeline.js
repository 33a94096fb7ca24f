// The timeline: the time that the page shows, and markers for elections, failures, deploys and repairs.
import { byId, el, patch } from './dom.js';
import { eventText } from './event-text.js';
import { countUpTo } from './film.js';
import { t } from './language.js';
import { menuButton } from './menu.js';

// Where markers are merged, the kind that is listed first gives the sign.
export const markSigns = { election: '★', failure: '✕', deploy: '▲', repair: '✓' };
const markSpacingPixels = 18;
const timelineDurations = [
  ['Whole history', Infinity], ['Last hour', 3_600_000], ['Last 10 minutes', 600_000], ['Last 2 minutes', 120_000],
];

// Formats milliseconds as a clock shows them: 1:05, 2:01:05, 3d 2:01:05.
export function clockText(at, decimals = 0) {
  const days = Math.floor(at / 86_400_000);
  const time = new Date(at).toISOString().slice(11, decimals ? 20 + decimals : 19);
  return days ? `${days}d ${time}` : time.replace(/^(00:)?0?/, '');
}

export class Timeline {
  #board;
  #duration = Infinity;

  constructor(board) {
    this.#board = board;
    const scrub = byId('scrub');
    // The lab's clock has advanced a little since the slider was drawn.
    const isAtEnd = () => scrub.max - scrub.value < 1 && board.film.end - scrub.max < (scrub.max - scrub.min) / 10;
    scrub.oninput = () => board.seek(isAtEnd() ? null : scrub.valueAsNumber);
    byId('now').onclick = () => {
      board.seek(null);
      scrub.focus();
    };
  }

  draw() {
    const { film, at, isPast, liveControls } = this.#board;
    const scrub = byId('scrub');
    const duration = this.#duration;
    // In the past, the visible range stays where it is until the time shown leaves it.
    const stays = isPast && at >= scrub.min && at <= Number(scrub.min) + duration;
    const from = Math.max(film.start, Math.min(film.end - duration, stays ? scrub.min : at - duration / 2));
    const to = Math.min(film.end, from + duration);
    const endLabel = liveControls ? t('Now') : t('End');
    Object.assign(scrub, { min: from, max: to, value: at });
    scrub.setAttribute('aria-valuetext', isPast ? clockText(at) : endLabel);
    byId('now').hidden = !isPast;
    patch(byId('now'), endLabel);
    patch(byId('clock'), clockText(at));
    patch(byId('time-menu'), menuButton(t('More time controls'), () => this.#menuGroups()));
    this.#drawMarks(from, to);
  }

  // Markers that would overlap are merged into one, whose tooltip lists them.
  #drawMarks(from, to) {
    const { marks } = this.#board.film;
    const pixelsPerMillisecond = byId('marks').clientWidth / (to - from || 1);
    const groups = [];
    for (const mark of marks.slice(countUpTo(marks, from - 1), countUpTo(marks, to))) {
      const last = groups.at(-1);
      if (last && (mark.at - last[0].at) * pixelsPerMillisecond < markSpacingPixels) last.push(mark);
      else groups.push([mark]);
    }
    patch(byId('marks'), groups.map(group => {
      const [first] = group;
      const kind = Object.keys(markSigns).find(candidate => group.some(mark => mark.kind === candidate));
      return el('span', {
        class: [kind, group.length > 1 && 'merged'], 'data-key': first.number,
        title: group.slice(0, 6).map(mark => `${clockText(mark.at)} ${eventText(mark)}`).join('\n'),
        style: { left: `${Math.round((first.at - from) * pixelsPerMillisecond)}px` },
        onclick: () => this.#board.seek(first.shownAt),
      }, markSigns[kind]);
    }));
  }

  #menuGroups() {
    const board = this.#board;
    const previous = () => board.film.marks.findLast(mark => mark.shownAt < board.at)?.shownAt ?? board.film.start;
    const next = () => board.film.marks.find(mark => mark.shownAt > board.at)?.shownAt ?? null;
    return [
      board.liveControls?.advanceMenuItems() ?? [],
      [
        { label: t('Previous marker'), run: () => board.seek(previous()) },
        { label: t('Next marker'), run: () => board.seek(next()) },
      ],
      timelineDurations.map(([label, duration]) => ({
        label: t(label),
        hint: duration === this.#duration && t('shown'),
        run: () => {
          this.#duration = duration;
          board.refresh();
        },
      })),
    ];
  }
}
