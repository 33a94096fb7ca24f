// The report: a board and a presenter's view of the history that is embedded in the file.
import { Board } from './board.js';
import { byId, el, patch } from './dom.js';
import { Film, countUpTo } from './film.js';
import { icon, iconButton } from './icons.js';
import { onLanguageChange, t } from './language.js';
import { Presenter } from './presenter.js';

const playbackIntervalMs = 100;
// Playback skips ahead where nothing changes for longer than this.
const longestIdleMs = 20_000;

class ReportPage {
  #board = new Board();
  #presenter;
  #timer = null;
  #speed = 5;

  constructor(history) {
    const board = this.#board;
    board.film = new Film(history.frames);
    board.film.end = history.until;
    board.remarks = history.notes;
    board.name(history);
    this.#presenter = new Presenter(board, null, history);
    onLanguageChange(() => this.#drawControls());
    this.#setPlaying(false);
  }

  #drawControls() {
    const isPlaying = this.#timer !== null;
    const setSpeed = ({ target }) => { this.#speed = Number(target.value); };
    const present = () => {
      this.#setPlaying(false);
      this.#presenter.open();
    };
    patch(byId('pace'),
      iconButton(isPlaying ? 'pause' : 'play', isPlaying ? t('Pause') : t('Play'), () => this.#setPlaying(!isPlaying)),
      el('select', { class: 'quiet', 'aria-label': t('Speed'), onchange: setSpeed },
        [1, 2, 5, 10, 60].map(value => el('option', { value, selected: value === this.#speed }, `${value}×`))));
    patch(byId('extras'), el('button', { class: 'primary', onclick: present }, icon('present'), t('Present')));
  }

  #setPlaying(isPlaying) {
    const board = this.#board;
    clearInterval(this.#timer);
    this.#timer = isPlaying ? setInterval(() => this.#advance(), playbackIntervalMs) : null;
    if (isPlaying && !board.isPast) board.seek(board.film.start);
    this.#drawControls();
    board.refresh();
  }

  #advance() {
    const { film, at } = this.#board;
    const nextChange = film.frames[countUpTo(film.frames, at)]?.since ?? film.end;
    const next = Math.max(at + playbackIntervalMs * this.#speed, nextChange - longestIdleMs);
    this.#board.seek(next < film.end ? next : null);
    if (next >= film.end) this.#setPlaying(false);
  }
}

new ReportPage(JSON.parse(byId('history').textContent));
