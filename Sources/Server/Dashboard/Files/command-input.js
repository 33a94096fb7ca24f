// A terminal's command line, with the editing keys and the history search of bash. It is an ordinary text area, so
// that input methods, screen readers and on-screen keyboards work.
import { endOfLine, replaceTextRange, startOfLine } from './code-area.js';
import { el } from './dom.js';

// The key code of a key that an input method has taken.
const inputMethodKeyCode = 229;

// Returns a name such as 'Enter' or 'Ctrl+r'. With a Korean or Cyrillic layout, a letter is named by its position.
export function shortcutName(event) {
  const key = /^[\p{Script=Hangul}\p{Script=Cyrillic}]$/u.test(event.key) ? event.code.slice(3).toLowerCase() : event.key;
  const modifiers = [event.ctrlKey && 'Ctrl', event.altKey && 'Alt', event.metaKey && 'Meta', event.shiftKey && 'Shift'];
  return [...modifiers.filter(Boolean), key.length === 1 ? key.toLowerCase() : key].join('+');
}

export class CommandInput {
  element = el('textarea', {
    rows: '1', 'aria-describedby': 'desk-help', spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off',
    autocorrect: 'off', enterkeyhint: 'send',
    onkeydown: event => this.#handleKey(event), oninput: () => this.#handleInput(),
  });
  // During Ctrl+R: `{ index, match, draft }`. The field then holds the text to search for.
  search = null;
  // How many commands back in the history the field is, and what it held before.
  #historyOffset = 0;
  #draft = '';
  #cutText = '';
  #tabMovesFocus = false;
  #terminal;

  constructor(terminal) {
    this.#terminal = terminal;
  }

  get value() { return this.element.value; }
  get beforeCursor() { return this.value.slice(0, this.element.selectionStart); }

  // Begins a new line.
  reset(text = '') {
    this.search = null;
    this.#historyOffset = 0;
    this.#setText(text);
  }

  recall(steps) {
    if (this.search) this.#acceptSearch();
    const { history } = this.#terminal;
    if (this.#historyOffset === 0) this.#draft = this.value;
    this.#historyOffset = Math.min(Math.max(this.#historyOffset + steps, 0), history.length);
    this.#setText(this.#historyOffset ? history.at(-this.#historyOffset) : this.#draft);
  }

  fitHeight() {
    this.element.style.height = '';
    if (this.value && this.element.scrollHeight) this.element.style.height = `${this.element.scrollHeight}px`;
  }

  #setText(text) {
    this.element.value = text;
    this.#terminal.handleLineChange();
  }

  #handleInput() {
    if (this.search) this.#findMatch(this.#terminal.history.length, '');
    this.#terminal.handleLineChange();
  }

  #handleKey(event) {
    if (event.isComposing || event.keyCode === inputMethodKeyCode) return;
    const key = shortcutName(event);
    const action = this.search ? this.#searchAction(key) : this.#lineAction(key);
    this.#tabMovesFocus = key === 'Escape' && !this.search;
    if (!action) return;
    event.preventDefault();
    action();
  }

  // Returns what a key does, or nothing if the browser should handle it.
  #lineAction(key) {
    const field = this.element;
    const { value, selectionStart: cursor, selectionEnd } = field;
    const terminal = this.#terminal;
    const backOver = pattern => cursor - this.beforeCursor.slice(-1000).match(pattern)[0].length;
    const forwardOver = pattern => cursor + value.slice(cursor).match(pattern)[0].length;
    const wordBefore = /[\p{L}\d]*[^\p{L}\d]*$/u;
    const wordAfter = /^[^\p{L}\d]*[\p{L}\d]*/u;
    const moveTo = offset => field.setSelectionRange(offset, offset);
    const insert = text => replaceTextRange(field, cursor, selectionEnd, text);
    return {
      Enter: () => terminal.submit(),
      Tab: value && !this.#tabMovesFocus && (() => terminal.complete()),
      ArrowUp: !this.beforeCursor.includes('\n') && (() => this.recall(1)),
      ArrowDown: !value.includes('\n', selectionEnd) && (() => this.recall(-1)),
      q: terminal.isShowingTop && !value && (() => terminal.quit()),
      'Ctrl+p': () => this.recall(1),
      'Ctrl+n': () => this.recall(-1),
      'Ctrl+r': () => this.#startSearch(),
      'Ctrl+a': () => moveTo(startOfLine(value, cursor)),
      'Ctrl+e': () => moveTo(endOfLine(value, cursor)),
      'Ctrl+b': () => moveTo(backOver(/.?$/su)),
      'Ctrl+f': value && (() => moveTo(forwardOver(/^.?/su))),
      'Alt+b': () => moveTo(backOver(wordBefore)),
      'Alt+f': () => moveTo(forwardOver(wordAfter)),
      'Ctrl+k': () => this.#cut(cursor, endOfLine(value, cursor)),
      'Ctrl+u': () => this.#cut(0, cursor),
      'Ctrl+w': () => this.#cut(backOver(/\S*\s*$/), cursor),
      'Alt+Backspace': () => this.#cut(backOver(wordBefore), cursor),
      'Alt+d': () => this.#cut(cursor, forwardOver(wordAfter)),
      'Ctrl+y': () => insert(this.#cutText),
      'Alt+.': () => insert(terminal.history.at(-1)?.match(/(?:\\.|'[^']*'|"[^"]*"|\S)+/g)?.at(-1) ?? ''),
      'Ctrl+h': () => replaceTextRange(field, backOver(/.?$/su), cursor, ''),
      'Ctrl+d': () => value ? replaceTextRange(field, cursor, forwardOver(/^.?/su), '') : terminal.endInput(),
      'Ctrl+c': cursor === selectionEnd && (() => terminal.interrupt()),
      'Ctrl+l': () => terminal.clearScreen(),
    }[key];
  }

  #cut(start, end) {
    this.#cutText = this.value.slice(start, end) || this.#cutText;
    replaceTextRange(this.element, start, end, '');
  }

  #searchAction(key) {
    if (key === 'Ctrl+r') return () => this.#findOlderMatch();
    if (key === 'Ctrl+g') return () => this.reset(this.search.draft);
    if (['Escape', 'Tab', 'ArrowLeft', 'ArrowRight', 'End'].includes(key)) return () => this.#acceptSearch();
    if (key === 'Ctrl+h' || !this.#lineAction(key)) return this.#lineAction(key);
    return () => {
      this.#acceptSearch();
      const action = this.#lineAction(key);
      if (action) action();
    };
  }

  #startSearch() {
    this.search = { index: this.#terminal.history.length, match: '', draft: this.value };
    this.#setText('');
  }

  // Looks for the newest matching command before `endIndex` that differs from `excluded`.
  #findMatch(endIndex, excluded) {
    const commands = this.#terminal.history.slice(0, endIndex);
    const index = commands.findLastIndex(command => command !== excluded && command.includes(this.value));
    this.search.match = commands[index] ?? excluded;
    if (index >= 0) this.search.index = index;
  }

  #findOlderMatch() {
    this.#findMatch(this.search.index, this.search.match);
    this.#terminal.handleLineChange();
  }

  #acceptSearch() {
    const { index, match, draft } = this.search;
    this.reset(match);
    this.#draft = draft;
    if (match) this.#historyOffset = this.#terminal.history.length - index;
  }
}
