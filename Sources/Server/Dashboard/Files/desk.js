// The desk: a terminal for each node and one for the laptop, beside the text of a lab.
import { el } from './dom.js';
import { DeskBook } from './desk-book.js';
import { linkDesk } from './desk-link.js';
import { DeskTerminal } from './desk-terminal.js';

const DESK_LARGEST_FILE = 1 << 20;
const DESK_HELP = 'Tab completes. On an empty line, or after Escape, it leaves the terminal. Control C interrupts.';

export function openDesk(element) {
  return new DeskDock(element);
}

class DeskDock {
  #tabs = el('div', { class: 'desk-tabs', role: 'tablist', 'aria-label': 'Terminals' });
  #panel = el('div', { class: 'desk-panel', role: 'tabpanel' });
  #notice = el('p', { class: 'desk-notice', 'aria-live': 'polite' });
  #book = new DeskBook((wish) => this.#send(wish));
  #terminals = new Map();
  #nodes = [];
  #place = null;
  #isPaused = false;
  #trouble = '';
  #opener;
  #element;
  #send;

  constructor(element) {
    this.#element = element;
    this.#tabs.addEventListener('keydown', (event) => this.#moveAmongTabs(event));
    const help = el('p', { id: 'desk-help', class: 'sr-only' }, DESK_HELP);
    const bar = el('div', { class: 'desk-bar' }, this.#tabs, this.#tools());
    element.append(this.#book.element, el('div', { class: 'desk-shells' }, bar, this.#panel, this.#notice, help));
    new ResizeObserver(() => this.#look()).observe(this.#panel);
    this.#send = linkDesk({
      terminals: (news) => this.#hear(news),
      choices: (news) => this.#terminal(news.place).offer(news),
      progress: (news) => this.#book.showProgress(news),
      clicked: (news) => this.#book.finish(news),
      trouble: ({ text }) => this.#tell(text),
      turn: ({ place, script }) => this.#turnTo(place).remember(script),
      book: (news) => {
        this.#turnTo(this.#place ?? news.parts.find((part) => part.commands)?.commands[0].place ?? 'laptop');
        this.#book.open(news);
      },
      found: () => {
        this.#tell('');
        this.#look();
      },
      lost: () => {
        this.#terminals.forEach((terminal) => terminal.lose());
        this.#tell('The lab does not answer. The terminals go on when it is up again.');
      },
    });
  }

  setNodes(nodes) {
    const next = nodes.map(({ name, up }) => ({ name, up }));
    if (JSON.stringify(next) === JSON.stringify(this.#nodes)) return;
    this.#nodes = next;
    this.#drawTabs();
    this.#tell();
  }

  show(place) {
    if (!this.#element.contains(document.activeElement)) this.#opener = document.activeElement;
    this.#turnTo(place).focus();
    this.#panel.scrollIntoView({ block: 'nearest' });
  }

  run(place, command) {
    this.show(place);
    this.#terminal(place).remember(command);
    this.#send({ do: 'enter', place, text: command });
  }

  #terminal(place) {
    if (!this.#terminals.has(place)) this.#terminals.set(place, new DeskTerminal(place, this.#send));
    return this.#terminals.get(place);
  }

  #turnTo(place) {
    const terminal = this.#terminal(place);
    this.#element.hidden = false;
    if (place !== this.#place) {
      const hadFocus = this.#panel.contains(document.activeElement);
      this.#place = place;
      this.#panel.replaceChildren(terminal.element);
      this.#panel.setAttribute('aria-label', place);
      this.#drawTabs();
      if (hadFocus) terminal.focus();
    }
    this.#tell('');
    this.#look();
    return terminal;
  }

  #look() {
    if (!this.#element.hidden) this.#terminals.get(this.#place)?.look();
  }

  #hear({ terminals, paused }) {
    const start = performance.now();
    for (const news of terminals) this.#terminal(news.place).hear(news);
    this.#isPaused = paused;
    this.#tell();
    // A flood gets a quarter of the page's time at most.
    setTimeout(() => this.#send({ do: 'more' }), 15 + 3 * (performance.now() - start));
  }

  #tell(trouble = this.#trouble) {
    this.#trouble = trouble;
    const place = this.#place;
    let text = trouble;
    if (this.#isPaused && this.#terminals.get(place)?.isBusy) {
      text ||= 'The clock is paused. What takes time waits until you resume it; Ctrl+C gives up.';
    }
    if (this.#nodes.some(({ name, up }) => name === place && !up)) {
      text ||= `${place} is down. To bring it back: swarmlab chaos restart ${place}`;
    }
    if (this.#notice.textContent !== text) this.#notice.textContent = text;
  }

  #drawTabs() {
    const hadFocus = this.#tabs.contains(document.activeElement);
    const places = new Map([['laptop', true], ...this.#nodes.map(({ name, up }) => [name, up])]);
    if (this.#place && !places.has(this.#place)) places.set(this.#place, true);
    this.#tabs.replaceChildren(...[...places].map(([place, up]) => el('button', {
      type: 'button', role: 'tab', value: place, 'aria-selected': String(place === this.#place),
      tabindex: place === this.#place ? '0' : '-1', onclick: () => this.show(place),
    }, up ? place : `${place} (down)`)));
    const chosen = this.#tabs.querySelector('[aria-selected=true]');
    if (chosen) this.#tabs.scrollLeft = chosen.offsetLeft - (this.#tabs.clientWidth - chosen.offsetWidth) / 2;
    if (hadFocus) chosen?.focus();
  }

  #moveAmongTabs(event) {
    const { previousSibling: ArrowLeft, nextSibling: ArrowRight } = event.target;
    const next = { ArrowLeft, ArrowRight, Home: this.#tabs.firstChild, End: this.#tabs.lastChild }[event.key];
    if (!next) return;
    event.preventDefault();
    this.#turnTo(next.value);
  }

  #tools() {
    const button = (text, onclick, more) => el('button', { type: 'button', onclick, ...more }, text);
    // The keys that a phone's keyboard lacks.
    const key = (text, meaning, press, kind = 'desk-key') => button(text, () => {
      press(this.#terminal(this.#place));
      this.#terminal(this.#place).focus();
    }, { class: kind, title: meaning, 'aria-label': `${text} ${meaning}` });
    const picker = el('input', { type: 'file', accept: '.md', onchange: () => this.#openFile(picker) });
    picker.hidden = true;
    return el('div', { class: 'desk-tools' },
      key('Tab', 'complete', (terminal) => terminal.complete()),
      key('↑', 'previous command', (terminal) => terminal.recall(1)),
      key('^D', 'end the input', (terminal) => terminal.endInput()),
      key('^C', 'interrupt', (terminal) => terminal.interrupt(), null),
      button('Open lab…', () => picker.click()),
      picker,
      button('Taller', ({ target }) => {
        target.textContent = this.#element.classList.toggle('desk-tall') ? 'Shorter' : 'Taller';
      }, { class: 'desk-size' }),
      button('Hide', () => {
        this.#element.hidden = true;
        this.#opener?.focus();
      }));
  }

  async #openFile(picker) {
    const [file] = picker.files;
    picker.value = '';
    if (!file) return;
    if (file.size > DESK_LARGEST_FILE) return this.#tell(`${file.name} is larger than 1 MiB, too large for a lab.`);
    const bytes = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte));
    if (this.#send({ do: 'open', name: file.name, bytes: btoa(bytes.join('')) })) this.#tell('');
  }
}
