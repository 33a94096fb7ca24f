// The file browser and text editor of one node or of the laptop, with upload and download.
import { el, patch } from './dom.js';

const largestFile = 4 << 20;

export const toBase64 = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
export const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));

// Returns null for a binary file. A UTF-8 byte order mark stays in the text, so that saving preserves it.
function decodeFile(bytes) {
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[bytes.slice(0, 2).join()] ?? 'utf-8';
  try {
    const text = new TextDecoder(encoding, { fatal: true, ignoreBOM: encoding === 'utf-8' }).decode(bytes);
    return text.includes('\0') ? null : { text, isUTF16: encoding !== 'utf-8', usesCRLF: text.includes('\r\n') };
  } catch {
    return null;
  }
}

export class FileEditor {
  #path = el('input', { spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off' });
  #text = el('textarea', {
    wrap: 'off', spellcheck: 'false', autocapitalize: 'off', 'aria-label': 'File contents',
    onkeydown: event => this.#keepIndentation(event), oninput: () => this.#tell('Not saved. Ctrl+S saves.'),
  });
  #list = el('ul', { class: 'editor-list' });
  #buttons = el('span', { class: 'bar' });
  #status = el('p', { class: 'editor-status', role: 'status' });
  #picker = el('input', { type: 'file', multiple: '', hidden: '', onchange: () => this.#upload() });
  // The open file or folder: the server's response and, for a text file, its encoding and last saved contents.
  #shown = {};
  #ask;
  #onClose;

  // `ask` sends a file request and resolves to the response.
  constructor(place, ask, onClose) {
    [this.#ask, this.#onClose] = [ask, onClose];
    const onsubmit = event => {
      event.preventDefault();
      this.open(this.#path.value);
    };
    this.element = el('div', { class: 'editor', onkeydown: event => this.#saveOnShortcut(event) },
      el('form', { class: 'bar', onsubmit },
        el('label', {}, `Path on ${place}`, this.#path), el('button', {}, 'Open'), this.#buttons, this.#picker),
      this.#list, this.#text, this.#status);
    this.#draw();
  }

  get isUnsaved() { return this.#shown.saved !== undefined && this.#text.value !== this.#shown.saved; }

  focus() { (this.#text.hidden ? this.#path : this.#text).focus(); }

  async open(path) {
    if (!this.#mayDiscard()) return;
    const answer = await this.#ask('read', { path });
    if (answer.error) return this.#tell(answer.error, 'bad');
    const bytes = answer.names ? null : fromBase64(answer.bytes);
    const decoded = bytes && decodeFile(bytes);
    this.#text.value = decoded?.text ?? '';
    this.#text.setSelectionRange(0, 0);
    this.#shown = { ...answer, bytes, ...decoded, saved: decoded ? this.#text.value : undefined };
    this.#path.value = answer.path;
    this.#draw();
    this.focus();
    if (!bytes) this.#tell('To create a file, type its path and press Enter.');
    else if (!decoded) this.#tell('This file is not UTF-8 text, so it can only be downloaded.');
    else if (decoded.isUTF16) this.#tell('This file is UTF-16, and will be saved as UTF-8.');
    else this.#tell(`${answer.version ? '' : 'New file. '}Ctrl+S saves.`);
  }

  #draw() {
    const { path, names, bytes, saved } = this.#shown;
    const button = (label, onclick, look) => el('button', { type: 'button', onclick, class: look }, label);
    patch(this.#buttons,
      saved !== undefined && button('Save', () => this.#save(), 'primary'),
      bytes && button('Download', () => this.#download()), names && button('Upload', () => this.#picker.click()),
      path && path !== '/' && button('Parent folder', () => this.open(`${path}/..`)),
      button('Close', () => this.#mayDiscard() && this.#onClose()));
    patch(this.#list, names?.length === 0 ? el('li', {}, 'This folder is empty.')
      : names?.map(name => el('li', {}, button(name, () => this.open(`${path}/${name}`), 'plain'))));
    this.#text.hidden = saved === undefined;
    this.#list.hidden = !this.#text.hidden;
  }

  #tell(text, look) { patch(this.#status, el('span', { class: look }, text)); }

  #mayDiscard() { return !this.isUnsaved || confirm(`Discard your changes to ${this.#shown.path}?`); }

  #encoded() {
    return new TextEncoder().encode(this.#shown.usesCRLF ? this.#text.value.replaceAll('\n', '\r\n') : this.#text.value);
  }

  // Returns null if the file was not written.
  async #write(path, bytes, version, question) {
    const request = { path, bytes: toBase64(bytes) };
    let answer = await this.#ask('write', { ...request, version });
    if (answer.conflict) {
      answer = confirm(question) ? await this.#ask('write', request) : { error: `${path} was left unchanged.` };
    }
    if (answer.error) this.#tell(`Not saved: ${answer.error}`, 'bad');
    return answer.error ? null : answer;
  }

  async #save() {
    const [shown, text, bytes] = [this.#shown, this.#text.value, this.#encoded()];
    if (bytes.length > largestFile) return this.#tell('Not saved: the file is larger than the limit of 4 MiB.', 'bad');
    const question = `${shown.path} has changed since you opened it. Replace it?`;
    const answer = await this.#write(shown.path, bytes, shown.version, question);
    if (!answer) return;
    Object.assign(shown, { version: answer.version, saved: text, bytes });
    this.#tell('Saved.');
  }

  async #upload() {
    const [files, folder] = [[...this.#picker.files], this.#shown.path];
    this.#picker.value = '';
    const large = files.find(file => file.size > largestFile);
    if (large) return this.#tell(`Nothing was uploaded: ${large.name} is larger than the limit of 4 MiB.`, 'bad');
    for (const file of files) {
      const bytes = new Uint8Array(await file.arrayBuffer());
      if (!await this.#write(`${folder}/${file.name}`, bytes, '', `${file.name} already exists. Replace it?`)) return;
    }
    await this.open(folder);
    this.#tell(`Uploaded ${files.map(file => file.name).join(', ')}.`);
  }

  #download() {
    const bytes = this.isUnsaved ? this.#encoded() : this.#shown.bytes;
    const href = URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' }));
    el('a', { href, download: this.#shown.path.split('/').at(-1) }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
  }

  #saveOnShortcut(event) {
    if (!(event.ctrlKey || event.metaKey) || event.code !== 'KeyS' || this.#text.hidden) return;
    event.preventDefault();
    this.#save();
  }

  #keepIndentation(event) {
    if (event.key !== 'Enter' || event.isComposing) return;
    const { value, selectionStart } = this.#text;
    const line = value.slice(0, selectionStart).split('\n').at(-1);
    // Unlike assigning to `value`, `insertText` can be undone.
    if (document.execCommand('insertText', false, `\n${line.match(/^[ \t]*/)[0]}`)) event.preventDefault();
  }
}
