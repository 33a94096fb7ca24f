// The file browser and text editor of one node or of the laptop, with upload and download.
import { CodeArea } from './code-area.js';
import { el, patch } from './dom.js';
import { t } from './language.js';
import { NanoKeys } from './nano-keys.js';
import { offerDownload, toBase64, uploadFolder, uploadZipFile } from './project-upload.js';
import { ViKeys } from './vi-keys.js';

const largestFile = 4 << 20;

export const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));

// Returns null unless the file is UTF-8 text. A byte order mark stays in the text, so that saving preserves it.
function decodeFile(bytes) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    // A text area would turn a lone carriage return into a line feed.
    return /\0|\r(?!\n)/.test(text) ? null : { text, usesCRLF: text.includes('\r\n') };
  } catch {
    return null;
  }
}

export class FileEditor {
  #path = el('input', { spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off' });
  #pathLabel = el('span');
  #code = new CodeArea(() => this.#setStatus(t('Not saved. Ctrl+S saves.')));
  #keyHelp = el('p', { class: 'muted' });
  #list = el('ul', { class: 'editor-list' });
  #buttons = el('span', { class: 'bar' });
  #status = el('p', { class: 'editor-status', role: 'status' });
  #picker = el('input', { type: 'file', multiple: '', hidden: '', onchange: () => this.#upload() });
  #folderPicker = el('input', { type: 'file', webkitdirectory: '', hidden: '', onchange: () => this.#uploadFolder() });
  // The open file or folder: the server's response and, for a text file, its line endings and last saved contents.
  #shown = {};
  #place;
  #ask;
  #onClose;
  #keys = null;

  // `ask` sends a file request and resolves to the response. `program` is `vi`, `nano` or undefined.
  constructor(place, ask, onClose, program) {
    this.#place = place;
    this.#ask = ask;
    this.#onClose = onClose;
    const Keys = { vi: ViKeys, nano: NanoKeys }[program];
    if (Keys) this.#keys = new Keys(this.#code.field, {
      save: async () => Boolean(await this.#save()), isUnsaved: () => this.isUnsaved, close: onClose,
      say: (text, look) => this.#setStatus(text, look),
    });
    const onsubmit = event => {
      event.preventDefault();
      this.open(this.#path.value);
    };
    this.element = el('div', { class: 'editor', onkeydown: event => this.#saveOnShortcut(event) },
      el('form', { class: 'bar', onsubmit },
        el('label', {}, this.#pathLabel, this.#path), this.#buttons, this.#picker, this.#folderPicker),
      this.#list, this.#code.element, el('div', { class: 'editor-footer' }, this.#keys?.commandLine, this.#status, this.#keyHelp));
    this.render();
  }

  get isUnsaved() { return this.#shown.saved !== undefined && this.#code.value !== this.#shown.saved; }

  focus() { (this.#code.element.hidden ? this.#path : this.#code).focus(); }

  async open(path) {
    if (!this.#mayDiscard()) return;
    const answer = await this.#ask('read', { path });
    if (answer.error) return this.#setStatus(answer.error, 'bad');
    const bytes = answer.names ? null : fromBase64(answer.bytes);
    const decoded = bytes && decodeFile(bytes);
    this.#code.value = decoded?.text ?? '';
    this.#shown = { ...answer, bytes, ...decoded, saved: decoded ? this.#code.value : undefined };
    this.#path.value = answer.path;
    this.render();
    this.focus();
    if (!bytes) this.#setStatus(t('To create a file, type its path and press Enter.'));
    else if (!decoded) this.#setStatus(t('This is not plain UTF-8 text. To edit it, download it, save it as UTF-8 and upload it again.'));
    else this.#setStatus(t(answer.version ? 'Ctrl+S saves.' : 'New file. Ctrl+S saves.'));
  }

  render() {
    const { path, names, bytes, saved } = this.#shown;
    const button = (label, onclick, look = 'small quiet') => el('button', { type: 'button', onclick, class: look }, label);
    patch(this.#pathLabel, t('Path on {place}', { place: this.#place }));
    patch(this.#keyHelp, saved !== undefined && (this.#keys?.help ?? t('Tab indents. Escape, then Tab leaves the text.')));
    this.#code.setLabel(t('File contents'), this.#keyHelp.textContent);
    patch(this.#buttons, el('button', { class: 'small quiet' }, t('Open')),
      saved !== undefined && button(t('Save'), () => this.#save(), 'small primary'),
      bytes && button(t('Download'), () => this.#download()), names && button(t('Upload'), () => this.#picker.click()),
      names && button(t('Upload a folder'), () => this.#folderPicker.click()),
      path && path !== '/' && button(t('Parent folder'), () => this.open(`${path}/..`)),
      button(t('Close'), () => this.#mayDiscard() && this.#onClose()));
    patch(this.#list, names?.length === 0 ? el('li', {}, t('This folder is empty.'))
      : names?.map(name => el('li', {}, button(name, () => this.open(`${path}/${name}`), 'plain'))));
    this.#code.element.hidden = saved === undefined;
    this.#list.hidden = !this.#code.element.hidden;
  }

  #setStatus(text, look) { patch(this.#status, el('span', { class: look }, text)); }

  #mayDiscard() {
    return !this.isUnsaved || confirm(t('Discard your changes to {path}?', { path: this.#shown.path }));
  }

  #encoded() {
    return new TextEncoder().encode(this.#shown.usesCRLF ? this.#code.value.replaceAll('\n', '\r\n') : this.#code.value);
  }

  // Returns null if the file was not written.
  async #write(path, bytes, version, question, { isEdit = false } = {}) {
    const request = { path, bytes: toBase64(bytes), isEdit };
    let answer = await this.#ask('write', { ...request, version });
    if (answer.conflict) {
      answer = confirm(question) ? await this.#ask('write', request) : { error: t('{path} was left unchanged.', { path }) };
    }
    if (answer.error) this.#setStatus(t('Not saved: {error}', answer), 'bad');
    return answer.error ? null : answer;
  }

  // Returns true if the file was written.
  async #save() {
    if (this.#shown.saved === undefined) return;
    const [shown, text, bytes] = [this.#shown, this.#code.value, this.#encoded()];
    if (bytes.length > largestFile) return this.#setStatus(t('Not saved: the file is larger than the limit of 4 MiB.'), 'bad');
    const question = t('{path} has changed since you opened it. Replace it?', shown);
    const answer = await this.#write(shown.path, bytes, shown.version, question, { isEdit: true });
    if (!answer) return;
    Object.assign(shown, { version: answer.version, saved: text, bytes });
    this.#setStatus(t('Saved.'));
    return true;
  }

  async #upload() {
    const [files, folder] = [[...this.#picker.files], this.#shown.path];
    this.#picker.value = '';
    const isZipFile = files.length === 1 && /\.zip$/i.test(files[0].name);
    if (isZipFile && confirm(t('Unpack {name}? Cancel uploads it as one file.', files[0]))) {
      return this.#uploadProject(send => uploadZipFile(files[0], send));
    }
    const large = files.find(file => file.size > largestFile);
    if (large) return this.#setStatus(t('Nothing was uploaded: {name} is larger than the limit of 4 MiB.', large), 'bad');
    for (const file of files) {
      const bytes = new Uint8Array(await file.arrayBuffer());
      const question = t('{name} already exists. Replace it?', file);
      if (!await this.#write(`${folder}/${file.name}`, bytes, '', question)) return;
    }
    await this.open(folder);
    this.#setStatus(t('Uploaded {names}.', { names: files.map(file => file.name).join(', ') }));
  }

  async #uploadFolder() {
    const files = [...this.#folderPicker.files];
    this.#folderPicker.value = '';
    if (files.length > 0) await this.#uploadProject(send => uploadFolder(files, send));
  }

  async #uploadProject(upload) {
    const { path } = this.#shown;
    this.#setStatus(t('Uploading…'));
    const { text, hasFailed } = await upload((type, fields) => this.#ask(type, { path, ...fields }));
    if (!hasFailed) await this.open(path);
    this.#setStatus(text, hasFailed && 'bad');
  }

  #download() {
    const bytes = this.isUnsaved ? this.#encoded() : this.#shown.bytes;
    offerDownload(new Blob([bytes]), this.#shown.path.split('/').at(-1));
  }

  #saveOnShortcut(event) {
    if (!(event.ctrlKey || event.metaKey) || event.code !== 'KeyS' || this.#code.element.hidden) return;
    event.preventDefault();
    this.#save();
  }
}
