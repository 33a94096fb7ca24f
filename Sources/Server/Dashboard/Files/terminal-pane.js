// One of the two terminal panes. It has a tab for each place (a node or the laptop), which shows a terminal or an editor.
import { el } from './dom.js';
import { DeskTerminal } from './desk-terminal.js';
import { FileEditor } from './file-editor.js';

export class TerminalPane {
  place = null;
  #tabs = el('div', { class: 'desk-tabs', role: 'tablist', onkeydown: event => this.#moveAmongTabs(event) });
  #panel = el('div', { class: 'desk-panel', role: 'tabpanel' });
  #terminals = new Map();
  // Open editors, keyed by the place of the terminal that each one covers.
  #editors = new Map();
  // The file that `vi` has open in each terminal, as last reported by the server.
  #awaitedFiles = new Map();
  #nodes = [];
  #number;
  #link;
  #onTurn;

  // `tools` are extra buttons for the pane's toolbar.
  constructor(number, link, onTurn, tools) {
    [this.#number, this.#link, this.#onTurn] = [number, link, onTurn];
    this.#tabs.setAttribute('aria-label', number === 0 ? 'Terminals' : 'Terminals in the second pane');
    // The keys that a phone's keyboard lacks.
    const key = (text, meaning, press, kind = 'desk-key') => el('button', {
      class: kind, title: meaning, 'aria-label': `${text} ${meaning}`, onclick: () => {
        press(this.terminal());
        this.focus();
      },
    }, text);
    const showFiles = () => this.#editors.has(this.place) || this.#edit(this.place, this.place, '.');
    this.element = el('div', { class: 'terminal-pane' },
      el('div', { class: 'desk-bar' }, this.#tabs, el('div', { class: 'desk-tools' },
        key('Tab', 'complete', terminal => terminal.complete()),
        key('↑', 'previous command', terminal => terminal.recall(1)),
        key('^D', 'end the input', terminal => terminal.endInput()),
        key('^C', 'interrupt', terminal => terminal.interrupt(), null),
        el('button', { onclick: showFiles }, 'Files'), tools)),
      this.#panel);
    new ResizeObserver(() => this.look()).observe(this.#panel);
  }

  get isBusy() { return Boolean(this.#terminals.get(this.place)?.isBusy); }
  get hasUnsavedFile() { return [...this.#editors.values()].some(editor => editor.isUnsaved); }

  terminal(place = this.place) {
    const send = request => this.#link.send({ ...request, pane: this.#number });
    if (!this.#terminals.has(place)) this.#terminals.set(place, new DeskTerminal(place, send));
    return this.#terminals.get(place);
  }

  focus() { (this.#editors.get(this.place) ?? this.terminal()).focus(); }

  look() { if (this.element.offsetParent) this.#terminals.get(this.place)?.look(); }

  turnTo(place) {
    const shown = (this.#editors.get(place) ?? this.terminal(place)).element;
    if (shown !== this.#panel.firstChild) {
      const hadFocus = this.#panel.contains(document.activeElement);
      this.place = place;
      this.#panel.replaceChildren(shown);
      this.#panel.setAttribute('aria-label', place);
      this.#drawTabs();
      if (hadFocus) this.focus();
    }
    this.#onTurn();
    this.look();
    return this.terminal(place);
  }

  setNodes(nodes) {
    this.#nodes = nodes;
    this.#drawTabs();
  }

  hear(news) {
    const { place, editing } = news;
    this.terminal(place).hear(news);
    const isNew = editing && editing.path !== this.#awaitedFiles.get(place);
    this.#awaitedFiles.set(place, editing?.path);
    if (isNew) this.#edit(place, editing.place, editing.path);
  }

  // Handles a lost connection, which ends the shells. Editors keep their text.
  lose() {
    this.#awaitedFiles.clear();
    for (const terminal of this.#terminals.values()) terminal.lose();
  }

  // Clears the pane after the lab was recreated. Editors with unsaved changes stay open.
  reset(place) {
    this.#terminals.clear();
    for (const [own, editor] of this.#editors) if (!editor.isUnsaved) this.#editors.delete(own);
    if (this.place) this.turnTo(this.#editors.keys().next().value ?? place);
  }

  // The file's place differs from the terminal's after `docker exec -it NODE vi FILE`.
  #edit(place, filePlace, path) {
    const ask = (what, more) => this.#link.ask({ do: what, place: filePlace, pane: this.#number, ...more });
    const close = () => {
      this.#editors.delete(place);
      this.#awaitedFiles.delete(place);
      this.#link.send({ do: 'close', place, pane: this.#number });
      this.turnTo(place).focus();
    };
    if (!this.#editors.get(place)?.isUnsaved) this.#editors.set(place, new FileEditor(filePlace, ask, close));
    this.turnTo(place);
    this.#editors.get(place).open(path);
  }

  #drawTabs() {
    const hadFocus = this.#tabs.contains(document.activeElement);
    const places = new Map([['laptop', true], ...this.#nodes.map(({ name, up }) => [name, up])]);
    if (this.place && !places.has(this.place)) places.set(this.place, true);
    this.#tabs.replaceChildren(...[...places].map(([place, up]) => el('button', {
      type: 'button', role: 'tab', value: place, 'aria-selected': String(place === this.place),
      class: !up && 'down', 'aria-label': !up && `${place} (down)`,
      tabindex: place === this.place ? '0' : '-1', onclick: () => {
        this.turnTo(place);
        this.focus();
      },
    }, place)));
    const chosen = this.#tabs.querySelector('[aria-selected=true]');
    if (chosen) this.#tabs.scrollTop = chosen.offsetTop;
    if (hadFocus) chosen?.focus();
  }

  #moveAmongTabs(event) {
    const { previousSibling: ArrowLeft, nextSibling: ArrowRight } = event.target;
    const next = { ArrowLeft, ArrowRight, Home: this.#tabs.firstChild, End: this.#tabs.lastChild }[event.key];
    if (!next) return;
    event.preventDefault();
    this.turnTo(next.value);
  }
}
