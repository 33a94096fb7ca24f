// The report: a board over the history that the file has in it.
import { Board } from './board.js';
import { byId, el, patch } from './dom.js';
import { Film, countUpTo } from './film.js';

const playBeat = 100;
// Where nothing changes for longer than this, the playback leaps.
const longestLull = 20_000;

class Playback {
  board = new Board();
  #timer = null;
  #button = el('button', { onclick: () => this.#play(!this.#timer) });
  #speed = el('select', { 'aria-label': 'Speed' },
    [1, 2, 5, 10, 60].map(value => el('option', { value, selected: value === 5 }, `${value}×`)));

  constructor(history) {
    const { board } = this;
    [board.film, board.remarks] = [new Film(history.frames), history.remarks];
    board.film.end = history.until;
    board.name(history);
    patch(byId('now'), 'End');
    patch(byId('pace'), this.#button, this.#speed);
    this.#play(false);
  }

  #play(isOn) {
    const { board } = this;
    clearInterval(this.#timer);
    this.#timer = isOn ? setInterval(() => this.#goOn(), playBeat) : null;
    if (isOn && !board.isPast) board.seek(board.film.start);
    patch(this.#button, isOn ? 'Pause' : 'Play');
    board.refresh();
  }

  #goOn() {
    const { film, at } = this.board;
    const change = film.frames[countUpTo(film.frames, at)]?.since ?? film.end;
    const next = Math.max(at + playBeat * this.#speed.value, change - longestLull);
    this.board.seek(next < film.end ? next : null);
    if (next >= film.end) this.#play(false);
  }
}

new Playback(JSON.parse(byId('history').textContent));
