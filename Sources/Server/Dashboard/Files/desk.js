// The desk: one or two panes of terminals, beside the text of a lab.
import { el } from './dom.js';
import { DeskBook } from './desk-book.js';
import { TerminalConnection } from './terminal-connection.js';
import { toBase64 } from './file-editor.js';
import { splitter } from './splitter.js';
import { TerminalPane } from './terminal-pane.js';

const DESK_LARGEST_FILE = 1 << 20;
const DESK_HELP = 'Tab completes the command. '
  + 'On an empty line, or after Escape, Tab moves the focus out of the terminal. Control C interrupts.';

export class Desk {
  book;
  #notice = el('p', { class: 'desk-notice', 'aria-live': 'polite' });
  #splitButton = el('button', {
    class: 'desk-size', 'aria-pressed': 'false', onclick: () => this.#toggleSplit(),
  }, 'Split');
  #panes;
  #nodes = [];
  #isPaused = false;
  #trouble = '';
  #labStamp = null;
  #opener;
  #element;
  #link;

  // `restart` makes the lab anew for its lesson.
  constructor(element, restart) {
    this.#element = element;
    this.#link = new TerminalConnection();
    const listeners = {
      terminals: (news) => this.#hear(news),
      choices: (news) => this.#panes[news.pane].terminal(news.place).offer(news),
      progress: (news) => this.book.showProgress(news),
      clicked: (news) => this.book.finish(news),
      trouble: ({ text }) => this.#tell(text),
      turn: ({ place, script }) => this.#turnTo(place).remember(script),
      book: (news) => this.#openLesson(news),
      found: () => {
        this.#tell('');
        for (const pane of this.#panes) pane.look();
      },
      lost: () => {
        for (const pane of this.#panes) pane.lose();
        this.#tell('The lab does not answer. The terminals reconnect when it is running again.');
      },
    };
    for (const [type, listener] of Object.entries(listeners)) this.#link.on(type, listener);
    this.book = new DeskBook(message => this.#link.send(message), restart);
    const hideButton = el('button', { class: 'desk-hide', onclick: () => this.hide() }, 'Hide');
    this.#panes = [[this.#splitButton, hideButton], []]
      .map((tools, number) => new TerminalPane(number, this.#link, () => this.#tell(''), tools));
    const [first, second] = this.#panes.map((pane) => pane.element);
    second.hidden = true;
    const row = el('div', { class: 'terminal-panes' },
      first, splitter('pane-width', 'Width of the first terminal', 'vertical', () => first, () => row), second);
    const page = () => document.body;
    element.append(
      this.book.element, splitter('lesson-width', 'Width of the lesson', 'vertical', () => this.book.element, page),
      splitter('board-height', 'Height of the node view', 'horizontal', () => document.querySelector('main'), page),
      el('div', { class: 'terminals desk-shells' }, row, this.#notice, el('p', { id: 'desk-help', class: 'sr-only' }, DESK_HELP)));
    addEventListener('beforeunload', (event) => {
      if (this.#panes.some((pane) => pane.hasUnsavedFile)) event.preventDefault();
    });
  }

  setNodes(nodes) {
    const next = nodes.map(({ name, up }) => ({ name, up }));
    if (JSON.stringify(next) === JSON.stringify(this.#nodes)) return;
    this.#nodes = next;
    for (const pane of this.#panes) pane.setNodes(next);
    this.#tell();
  }

  show(place) {
    if (!this.#element.contains(document.activeElement)) this.#opener = document.activeElement;
    this.#turnTo(place);
    this.#panes[0].focus();
    this.#panes[0].element.scrollIntoView({ block: 'nearest' });
  }

  hide() {
    this.#setShown(false);
    this.#opener?.focus();
  }

  run(place, command) {
    this.show(place);
    this.#panes[0].terminal(place).remember(command);
    this.#link.send({ do: 'enter', place, text: command });
  }

  async openFile(file) {
    this.#turnTo(this.#panes[0].place ?? 'laptop');
    if (file.size > DESK_LARGEST_FILE) return this.#tell(`${file.name} is larger than 1 MiB, the limit for a lab file.`);
    this.#link.send({ do: 'open', name: file.name, bytes: toBase64(new Uint8Array(await file.arrayBuffer())) });
  }

  #setShown(isShown) {
    if (this.#element.hidden !== isShown) return;
    this.#element.hidden = !isShown;
    dispatchEvent(new Event('resize'));
  }

  #turnTo(place) {
    this.#setShown(true);
    return this.#panes[0].turnTo(place);
  }

  #openLesson(news) {
    const first = news.parts.find((part) => part.commands)?.commands[0].place ?? 'laptop';
    const isNewLab = this.#labStamp !== null && news.labStamp !== this.#labStamp;
    this.#labStamp = news.labStamp;
    if (isNewLab) for (const pane of this.#panes) pane.reset(first);
    this.#turnTo(this.#panes[0].place ?? first);
    this.book.open(news, isNewLab);
    if (isNewLab) this.#tell('This is a new lab, at the beginning of the lesson.');
  }

  #toggleSplit() {
    const [first, second] = this.#panes;
    second.element.hidden = !second.element.hidden;
    this.#splitButton.setAttribute('aria-pressed', String(!second.element.hidden));
    if (second.element.hidden) return;
    second.turnTo(second.place ?? first.place);
    second.focus();
  }

  #hear({ terminals, paused }) {
    const start = performance.now();
    for (const news of terminals) this.#panes[news.pane].hear(news);
    this.#isPaused = paused;
    this.#tell();
    // A flood gets a quarter of the page's time at most.
    setTimeout(() => this.#link.send({ do: 'more' }), 15 + 3 * (performance.now() - start));
  }

  #tell(trouble = this.#trouble) {
    this.#trouble = trouble;
    const shown = this.#panes.filter((pane) => !pane.element.hidden);
    let text = trouble;
    if (this.#isPaused && shown.some((pane) => pane.isBusy)) {
      text ||= 'The clock is paused. Commands that take time wait until you resume it. Ctrl+C cancels.';
    }
    const dead = this.#nodes.find(({ name, up }) => !up && shown.some((pane) => pane.place === name))?.name;
    if (dead) text ||= `${dead} is down. To bring it back: swarmlab chaos restart ${dead}`;
    if (this.#notice.textContent !== text) this.#notice.textContent = text;
  }
}
