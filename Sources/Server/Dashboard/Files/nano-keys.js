// The commonest keys of nano, for an editor that `nano` has opened.
import { endOfLine, replaceTextRange, startOfLine } from './code-area.js';
import { t } from './language.js';

export class NanoKeys {
  /** @type {'write' | 'quit' | null} The question that the next key answers. */
  #question = null;
  #cutLines = '';
  #lastKey = '';
  #field;
  #host;

  /**
   * @param {HTMLTextAreaElement} field
   * @param {import('./vi-keys.js').EditorHost} host
   */
  constructor(field, host) {
    this.#field = field;
    this.#host = host;
    field.addEventListener('keydown', event => this.#handleKey(event), { capture: true });
  }

  get help() {
    return t('Ctrl+O saves, and Ctrl+X quits. Tab indents. Escape, then Tab leaves the text.');
  }

  /** @param {KeyboardEvent} event */
  #handleKey(event) {
    if (['Shift', 'Control'].includes(event.key)) return;
    const key = (event.ctrlKey && !event.altKey ? '^' : '') + event.code.replace(/^(Key|Numpad)/, '');
    const question = this.#question;
    this.#question = null;
    const action = question === 'quit' ? () => this.#answerQuit(key) : this.#actionOf(key);
    // In nano, Enter confirms the file's name.
    if (action || (question === 'write' && key === 'Enter')) {
      event.preventDefault();
      event.stopImmediatePropagation();
      action?.();
    }
    this.#lastKey = key;
  }

  /** @param {string} key */
  #actionOf(key) {
    const field = this.#field;
    const { value, selectionStart: at, selectionEnd } = field;
    const [start, end] = [startOfLine(value, at), endOfLine(value, at)];
    switch (key) {
      case '^O': return () => this.#write();
      // With a selection, it is the browser's key for cutting.
      case '^X': return at === selectionEnd ? () => this.#quit() : null;
      case '^K': return () => this.#cutLine(start, Math.min(end + 1, value.length));
      case '^U': return () => replaceTextRange(field, at, at, this.#cutLines);
      case '^A': return () => field.setSelectionRange(start, start);
      case '^E': return () => field.setSelectionRange(end, end);
      case '^G': case '^R': case '^J': case '^D': return () => this.#host.say(this.help);
      default: return null;
    }
  }

  #write() {
    this.#question = 'write';
    this.#host.save();
  }

  #quit() {
    if (!this.#host.isUnsaved()) {
      this.#host.close();
      return;
    }
    this.#question = 'quit';
    this.#host.say(t('Save your changes? Y saves, N discards, and any other key goes back.'));
  }

  /** @param {string} key */
  async #answerQuit(key) {
    this.#host.say('');
    if (key === 'Y') this.#question = 'write';
    if (key === 'N' || (key === 'Y' && await this.#host.save())) this.#host.close();
  }

  /**
   * @param {number} from
   * @param {number} to
   */
  #cutLine(from, to) {
    this.#cutLines = (this.#lastKey === '^K' ? this.#cutLines : '') + this.#field.value.slice(from, to);
    replaceTextRange(this.#field, from, to, '');
  }
}
