// The terminal of one place: a screen, and a field of the browser's own in which the line is edited.
import { el } from './dom.js';
import { DeskScreen } from './desk-screen.js';
import { fromBase64 } from './file-editor.js';

const DESK_HISTORY_LINES = 200;

export class DeskTerminal {
  isBusy = false;
  #screen = new DeskScreen();
  #decoder = new TextDecoder();
  #prompt = el('span', { class: 'desk-prompt' });
  #choices = el('div', { class: 'desk-choices', 'aria-live': 'polite' });
  #history = [];
  // How many lines back in the history the field is, and what stood there before.
  #back = 0;
  #draft = '';
  #letsTabGo = false;
  #place;
  #send;
  #field;

  constructor(place, send) {
    this.#place = place;
    this.#send = (wish, more) => send({ do: wish, place, ...more });
    this.#field = el('textarea', {
      rows: '1', 'aria-label': `Command on ${place}`, 'aria-describedby': 'desk-help', spellcheck: 'false',
      autocapitalize: 'off', autocomplete: 'off', autocorrect: 'off', enterkeyhint: 'send',
      onkeydown: (event) => this.#press(event), oninput: () => this.#fit(),
    });
    const onclick = () => getSelection().isCollapsed && this.focus();
    const line = el('div', { class: 'desk-line' }, this.#prompt, this.#field);
    this.element = el('div', { class: 'desk-terminal', onclick }, this.#screen.element, line, this.#choices);
    this.#store((storage, key) => (this.#history = JSON.parse(storage.getItem(key)) ?? []));
  }

  focus() {
    this.#field.focus({ preventScroll: true });
  }

  // Tells the desk that it is looked at, and how large it is.
  look() {
    const letter = parseFloat(getComputedStyle(this.element).fontSize);
    const columns = Math.floor(this.element.clientWidth / (letter * 0.61)) - 3;
    this.#send('look', { columns, rows: Math.floor(this.element.clientHeight / (letter * 1.35)) });
    this.#scrollDown();
  }

  hear({ output, prompt }) {
    const { scrollHeight, scrollTop, clientHeight } = this.element;
    const bytes = fromBase64(output);
    this.#screen.write(this.#decoder.decode(bytes, { stream: true }));
    this.isBusy = prompt === null;
    this.#prompt.textContent = this.#screen.openLine + (prompt ?? '');
    // Who has scrolled up to read is left there.
    if (scrollHeight - scrollTop - clientHeight < 40) this.#scrollDown();
  }

  // Its shell has ended with the connection.
  lose() {
    if (this.isBusy) this.hear({ output: btoa('\x1e[disconnected]\n'), prompt: '' });
  }

  interrupt() {
    this.#send('interrupt', { text: this.#field.value });
    this.#back = 0;
    this.#set('');
  }

  endInput() {
    this.#send('end');
  }

  complete() {
    if (!this.isBusy) this.#send('complete', { text: this.#beforeCursor });
  }

  // Writes what all choices have in common, and lists them if there are several.
  offer({ text, word, choices }) {
    if (text !== this.#beforeCursor || !choices.length) return;
    const letters = [...choices[0]];
    while (!choices.every((choice) => choice.startsWith(letters.join('')))) letters.pop();
    const isWhole = choices.length === 1 && !choices[0].endsWith('/');
    this.#field.setRangeText(letters.join('') + (isWhole ? ' ' : ''), text.length - word.length, text.length, 'end');
    this.#fit(choices.length > 1 ? choices.slice(0, 40).join('  ') + (choices.length > 40 ? '  …' : '') : '');
  }

  recall(steps) {
    if (this.#back === 0) this.#draft = this.#field.value;
    this.#back = Math.min(Math.max(this.#back + steps, 0), this.#history.length);
    this.#set(this.#back ? this.#history.at(-this.#back) : this.#draft);
  }

  remember(line) {
    if (!line.trim() || line === this.#history.at(-1)) return;
    this.#history = [...this.#history, line].slice(-DESK_HISTORY_LINES);
    this.#store((storage, key) => storage.setItem(key, JSON.stringify(this.#history)));
  }

  get #beforeCursor() {
    return this.#field.value.slice(0, this.#field.selectionStart);
  }

  #press(event) {
    const letsTabGo = this.#letsTabGo;
    this.#letsTabGo = event.key === 'Escape';
    // 229 is a key that an input method has taken.
    if (event.isComposing || event.keyCode === 229 || event.shiftKey || event.altKey || event.metaKey) return;
    const { value, selectionStart, selectionEnd } = this.#field;
    const letter = /^[\x00-\x7f]+$/.test(event.key) ? event.key : event.code.replace('Key', '');
    const key = event.ctrlKey ? `^${letter.toUpperCase()}` : event.key;
    if (key === 'Enter') this.#enter();
    else if (key === 'Tab' && value && !letsTabGo) this.complete();
    else if (key === 'ArrowUp' && !this.#beforeCursor.includes('\n')) this.recall(1);
    else if (key === 'ArrowDown' && !value.includes('\n', selectionEnd)) this.recall(-1);
    else if (key === '^C' && selectionStart === selectionEnd) this.interrupt();
    else if (key === '^D') this.endInput();
    else if (key === '^U') this.#set(value.slice(selectionStart));
    else if (key === '^L') this.#screen.write(`\x1b[2J${this.#screen.openLine}`);
    else return;
    event.preventDefault();
  }

  #enter() {
    const text = this.#field.value.replace(/\n$/, '');
    this.#send('type', { text });
    this.remember(text);
    this.#back = 0;
    this.#set('');
  }

  #set(text) {
    this.#field.value = text;
    this.#fit();
  }

  #fit(choices = '') {
    this.#choices.textContent = choices;
    this.#field.style.height = '';
    if (this.#field.value) this.#field.style.height = `${this.#field.scrollHeight}px`;
    this.#scrollDown();
  }

  #scrollDown() {
    this.element.scrollTop = this.element.scrollHeight;
  }

  #store(use) {
    try {
      use(sessionStorage, `history ${location.pathname} ${this.#place}`);
    } catch {
      // Where the browser keeps nothing, the history lasts until the page is left.
    }
  }
}
