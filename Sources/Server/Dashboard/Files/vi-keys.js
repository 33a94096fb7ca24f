// The commonest keys of vi, for an editor that `vi` has opened. Outside insert mode, no key types into the file.
import { endOfLine, replaceTextRange, startOfLine } from './code-area.js';
import { el } from './dom.js';
import { t } from './language.js';
import { viMotionTarget, viOperatorRange } from './vi-motions.js';

/**
 * @typedef {object} EditorHost
 * @property {() => Promise<boolean>} save Returns whether the file was written.
 * @property {() => boolean} isUnsaved
 * @property {() => void} close Closes the editor, and discards what is not saved.
 * @property {(text: string, look?: string) => void} say
 */

// Keys that the browser handles as vi would.
const viNativeKeys = /^(Arrow.*|Home|End|Page.*|Delete|Shift|CapsLock|F\d+)$/;
// A command is a count, an operator, another count, and a key or motion. Some keys take a second one.
const viCommandPattern = /^([1-9]\d*)?([dcy<>=]?)([1-9]\d*)?(.*)$/s;
/** @type {Record<string, string>} */
const viShortForms = { x: 'dl', X: 'dh', D: 'd$', s: 'cl', S: 'cc', C: 'c$', Y: 'yy' };
/** @type {Record<string, string>} */
const viKeyNames = { Enter: 'j', Backspace: 'h' };

export class ViKeys {
  // The line that `:`, `/` and `?` open.
  commandLine = /** @type {HTMLInputElement} */ (el('input', { hidden: '', spellcheck: 'false', autocapitalize: 'off' }));
  #isInserting = false;
  // After an unknown command that takes text or a selection, the next keys are no commands.
  #awaitsEscape = false;
  #pendingKeys = '';
  #copied = { text: '', isLines: false };
  #search = { text: '', isForwards: true };
  #field;
  #host;

  /**
   * @param {HTMLTextAreaElement} field
   * @param {EditorHost} host
   */
  constructor(field, host) {
    this.#field = field;
    this.#host = host;
    field.addEventListener('keydown', event => this.#handleKey(event), { capture: true });
    // An input method, such as the Korean one, cannot be kept from typing.
    field.addEventListener('compositionend', ({ data }) => {
      if (!this.#isInserting) replaceTextRange(field, field.selectionEnd - data.length, field.selectionEnd, '');
    });
    this.commandLine.addEventListener('keydown', event => this.#handleCommandKey(event));
  }

  get help() {
    return t('A small vi: i types, Escape ends that. x, dd and u edit. :wq saves and quits, :q! discards.');
  }

  /** @param {KeyboardEvent} event */
  #handleKey(event) {
    // The browser would load the page again.
    if (event.ctrlKey && event.key === 'r') {
      event.preventDefault();
      if (!this.#isInserting) document.execCommand('redo');
    }
    const hasSelection = this.#field.selectionStart !== this.#field.selectionEnd;
    const isEscape = event.key === 'Escape' || (event.ctrlKey && !hasSelection && ['c', '['].includes(event.key));
    if (event.isComposing || (event.ctrlKey && !isEscape) || event.altKey || event.metaKey) return;
    if (isEscape) {
      this.#pendingKeys = '';
      this.#awaitsEscape = false;
      if (!this.#isInserting) return;
      this.#isInserting = false;
      this.#host.say('');
      this.#run('h');
    }
    if (this.#isInserting || isEscape || viNativeKeys.test(event.key)) return;
    event.stopImmediatePropagation();
    if (event.key === 'Tab') return;
    event.preventDefault();
    if (this.#awaitsEscape) return;
    const keys = this.#pendingKeys + (this.#pendingKeys ? event.key : viKeyNames[event.key] ?? event.key);
    const expanded = keys.replace(/^(\d*)([xXDsSCY])$/, (_, count, key) => count + viShortForms[key]);
    const [, first, operator, second, motion] = expanded.match(viCommandPattern) ?? [];
    const isIncomplete = /^[gZzfFtTrm"'`@]?$/.test(motion) || (operator && /^[ia]$/.test(motion));
    this.#pendingKeys = isIncomplete ? keys : '';
    if (isIncomplete) return;
    const count = first || second ? Number(first ?? 1) * Number(second ?? 1) : 0;
    if (operator) this.#operate({ operator, motion, count });
    else this.#run(motion, count);
  }

  // At the end of a line, vi's cursor is on its last character.
  get #cursor() {
    const { value, selectionStart: at } = this.#field;
    return Math.max(startOfLine(value, at), Math.min(at, endOfLine(value, at) - 1));
  }

  /** @param {{ operator: string, motion: string, count: number }} command */
  #operate(command) {
    const { operator, motion } = command;
    const { value } = this.#field;
    const range = 'dcy'.includes(operator) && viOperatorRange(command, value, this.#cursor);
    if (!range) {
      this.#refuse(operator + motion);
      return;
    }
    const { from, to, isLines } = range;
    this.#copied = { text: value.slice(from, to), isLines };
    if (operator === 'y') return;
    replaceTextRange(this.#field, from, isLines && operator === 'd' ? Math.min(to + 1, value.length) : to, '');
    if (operator === 'c') this.#run('i');
  }

  /** @param {string} keys */
  #refuse(keys) {
    this.#awaitsEscape = /^[cRvV!]/.test(keys);
    this.#host.say(this.#awaitsEscape ? t('This vi does not know {keys}. Press Escape.', { keys })
      : t('This vi does not know {keys}. Press i to type.', { keys }), 'bad');
  }

  /** @param {boolean} isAfter */
  #paste(isAfter) {
    const { value } = this.#field;
    const { text, isLines } = this.#copied;
    const [start, end] = [startOfLine(value, this.#cursor), endOfLine(value, this.#cursor)];
    const insert = (/** @type {number} */ at, /** @type {string} */ added) => replaceTextRange(this.#field, at, at, added);
    if (!isLines) return insert(Math.min(this.#cursor + Number(isAfter), end), text);
    if (isAfter) insert(end, `\n${text}`);
    else insert(start, `${text}\n`);
    return this.#moveTo(isAfter ? end + 1 : start);
  }

  /** @param {boolean} isForwards */
  #find(isForwards) {
    const { value, selectionStart: at } = this.#field;
    const { text } = this.#search;
    const places = isForwards
      ? [value.indexOf(text, at + 1), value.indexOf(text)] : [value.slice(0, at).lastIndexOf(text), value.lastIndexOf(text)];
    const found = places.find(place => place >= 0);
    if (found === undefined) this.#host.say(t('Not found: {text}', { text }), 'bad');
    else this.#moveTo(found);
  }

  /** @param {number} offset */
  #moveTo(offset) {
    const field = this.#field;
    field.setSelectionRange(offset, offset);
    // A browser scrolls to the cursor only when the field gets the focus.
    field.blur();
    field.focus();
  }

  /** @param {string} keys */
  #run(keys, count = 0) {
    const field = this.#field;
    const { value, selectionStart: at } = field;
    const start = startOfLine(value, at);
    const end = endOfLine(value, at);
    const target = viMotionTarget(keys, value, at, count);
    if (target !== undefined) return this.#moveTo(target);
    if (/^r.$/u.test(keys) && start < end) {
      replaceTextRange(field, this.#cursor, this.#cursor + 1, keys.slice(1));
      return this.#moveTo(at);
    }
    const insertAt = (/** @type {number} */ to) => {
      field.setSelectionRange(to, to);
      this.#isInserting = true;
      this.#host.say('-- INSERT --');
    };
    const openLine = (/** @type {number} */ breakAt, /** @type {number} */ to) => {
      replaceTextRange(field, breakAt, breakAt, '\n');
      insertAt(to);
    };
    switch (keys) {
      case 'i': return insertAt(at);
      case 'a': return insertAt(Math.min(at + 1, end));
      case 'I': return insertAt(start + value.slice(start, end).search(/\S|$/));
      case 'A': return insertAt(end);
      case 'o': return openLine(end, end + 1);
      case 'O': return openLine(start, start);
      case 'p': case 'P': return this.#paste(keys === 'p');
      case 'n': case 'N': return this.#find(this.#search.isForwards === (keys === 'n'));
      case 'u': return document.execCommand('undo');
      case 'ZZ': return this.#runCommand('wq');
      case 'ZQ': return this.#runCommand('q!');
      case ':': case '/': case '?': return this.#openCommandLine(keys);
      default: return this.#refuse(keys);
    }
  }

  /** @param {string} key */
  #openCommandLine(key) {
    this.commandLine.setAttribute('aria-label', t('Command of vi'));
    this.commandLine.value = key;
    this.commandLine.hidden = false;
    this.commandLine.focus();
  }

  /** @param {KeyboardEvent} event */
  #handleCommandKey(event) {
    if (event.isComposing || !['Enter', 'Escape'].includes(event.key)) return;
    event.preventDefault();
    this.commandLine.hidden = true;
    this.#field.focus();
    if (event.key !== 'Enter') return;
    const line = this.commandLine.value;
    if (/^[/?]/.test(line)) {
      this.#search = { text: line.slice(1) || this.#search.text, isForwards: line[0] === '/' };
      this.#run('n');
    } else {
      this.#runCommand(line.replace(/^:/, '').trim());
    }
  }

  /** @param {string} command */
  async #runCommand(command) {
    const host = this.#host;
    if (/^w!?$/.test(command)) await host.save();
    else if (/^(wq|x)!?$/.test(command)) await host.save() && host.close();
    else if (command === 'q' && host.isUnsaved()) host.say(t('Not saved. :wq saves and quits, :q! discards.'), 'bad');
    else if (/^q!?$/.test(command)) host.close();
    else if (/^\d+$/.test(command)) this.#run('gg', Number(command));
    else if (command) this.#refuse(`:${command}`);
  }
}
