// The dashboard: a board that follows the lab's feed.
import { labPath } from './address.js';
import { Board } from './board.js';
import { Controls } from './controls.js';
import { byId, el, patch } from './dom.js';
import { openDesk } from './desk.js';
import { Film, isMark } from './film.js';

// A tab that has been hidden for so long lets go of the lab, which then does nothing for it.
const hiddenPatience = 60_000;
// What is not modelled is asked for at most so often.
const unmodelledPause = 3_000;

class Dashboard {
  board = new Board();
  desk = openDesk(byId('desk'));
  controls = new Controls(this.board, this.desk);
  #nodes = new Map();
  #feed = null;
  #past = null;
  #pace = '';
  #timer = null;
  #unmodelledAt = -Infinity;

  constructor() {
    this.board.liveControls = this.controls;
    patch(byId('extras'), el('button', { onclick: () => this.#toggleDesk() }, 'Terminals'));
    document.addEventListener('visibilitychange', () => this.#heedVisibility());
    this.#connect();
    this.#heedVisibility();
  }

  #connect() {
    this.#feed = new EventSource(`${labPath}events`);
    const on = (name, take) => this.#feed.addEventListener(name, event => {
      take(JSON.parse(event.data));
      this.board.refresh();
    });
    on('lab', lab => {
      this.board.name(lab);
      this.controls.labName = lab.name;
    });
    on('scene', scene => this.#begin(scene));
    on('frame', frame => this.#add(frame));
    on('clock', clock => this.#tick(clock));
    this.#feed.onerror = () => patch(byId('notice'),
      'The lab does not answer. This page goes on after `swarmlab up`; a new lab has a new address.');
  }

  async #begin(scene) {
    const { board } = this;
    const film = board.film = new Film([scene]);
    this.#nodes.clear();
    this.#tellDesk(scene);
    patch(byId('notice'));
    board.remarks = ['Replaying what happened before this page was opened…'];
    board.seek(null);
    this.#past?.abort();
    this.#past = new AbortController();
    const past = await fetch(`${labPath}history`, { signal: this.#past.signal }).then(answer => answer.json())
      .catch(() => ({ message: 'the lab did not answer' }));
    if (board.film !== film) return;
    if (past.frames) film.prepend(past.frames);
    board.remarks = past.remarks ?? [`What happened earlier is missing: ${past.message}.`];
    board.redraw();
  }

  #add(frame) {
    this.board.film.add(frame);
    this.controls.follow(frame);
    this.#tellDesk(frame);
    const marks = frame.happenings.filter(isMark);
    if (marks.length > 0) patch(byId('spoken'), marks.slice(0, 3).map(mark => mark.text).join(' '));
  }

  #tick(clock) {
    this.board.film.end = clock.at;
    const pace = `${clock.speed} ${clock.paused}`;
    if (pace !== this.#pace) this.controls.onClock(clock);
    this.#pace = pace;
    this.#showUnmodelled();
  }

  async #showUnmodelled() {
    if (performance.now() < this.#unmodelledAt + unmodelledPause) return;
    this.#unmodelledAt = performance.now();
    const answer = await fetch(`${labPath}unmodelled`).then(response => response.json()).catch(() => ({}));
    const lines = answer.notModelled ?? [];
    byId('unmodelled').hidden = lines.length === 0;
    patch(byId('unmodelled-list'), lines.map(line => el('li', null, line)));
  }

  #tellDesk(frame) {
    const changed = Object.entries(frame.rows.nodes ?? {})
      .filter(([name, row]) => this.#nodes.get(name)?.up !== row?.up);
    for (const [name, row] of changed) {
      if (row) this.#nodes.set(name, { name, up: row.up, number: row.number });
      else this.#nodes.delete(name);
    }
    if (changed.length > 0) this.desk.setNodes([...this.#nodes.values()].sort((a, b) => a.number - b.number));
  }

  #toggleDesk() {
    if (byId('desk').hidden) this.desk.show(this.#nodes.keys().next().value ?? 'laptop');
    else byId('desk').hidden = true;
  }

  #heedVisibility() {
    clearTimeout(this.#timer);
    if (document.hidden) this.#timer = setTimeout(() => this.#feed.close(), hiddenPatience);
    else if (this.#feed.readyState === EventSource.CLOSED) this.#connect();
  }
}

if (labPath) new Dashboard();
else document.body.textContent = 'This tab lacks the key of the lab. Open the address that `swarmlab dashboard` prints.';
