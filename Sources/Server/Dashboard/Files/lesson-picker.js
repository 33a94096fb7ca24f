// The dialog that lists, switches and restarts lessons. Switching or restarting recreates the lab.
import { labPath } from './address.js';
import { el, patch } from './dom.js';
import { isKoreanLesson, lessonLabel } from './lesson-names.js';
import { requestJSON } from './request.js';

export class LessonPicker {
  #dialog = el('dialog', { id: 'lessons', 'aria-labelledby': 'lessons-title' });
  #status = el('p', { role: 'status' });
  #desk;

  constructor(desk) {
    this.#desk = desk;
    document.body.append(this.#dialog);
  }

  async open() {
    const { lessons = [], student, message } = await requestJSON(`${labPath}about`);
    const picker = el('input', {
      type: 'file', accept: '.md', hidden: '', onchange: () => {
        this.#dialog.close();
        this.#desk.openFile(picker.files[0]);
      },
    });
    const item = ({ id, title }) => el('li', {}, el('button', {
      class: 'plain', 'aria-current': id === this.#desk.book.id && 'true',
      onclick: () => this.#start({ id }, `Start “${title}”?`),
    }, lessonLabel({ id, title })));
    this.#dialog.replaceChildren(
      el('div', { class: 'bar' },
        el('h2', { id: 'lessons-title' }, 'Lessons'),
        (this.#desk.book.id || student) && el('button', { onclick: () => this.restart() }, 'Restart this lesson'),
        !student && [el('button', { onclick: () => picker.click() }, 'Open a file…'), picker],
        el('button', { onclick: () => this.#dialog.close() }, 'Close')),
      this.#status,
      el('div', { class: 'lesson-lists' },
        el('ul', {}, lessons.filter(({ id }) => !isKoreanLesson(id)).map(item)),
        el('ul', { lang: 'ko' }, lessons.filter(({ id }) => isKoreanLesson(id)).map(item))));
    this.#tell(message ?? 'Starting a lesson recreates the lab.', message && 'bad');
    if (!this.#dialog.open) this.#dialog.showModal();
  }

  restart() { return this.#start({}, 'Restart this lesson?'); }

  #tell(text, look = 'muted') { patch(this.#status, el('span', { class: look }, text)); }

  async #start(body, question) {
    if (!confirm(`${question} This lab's services and files will be lost.`)) return;
    this.#tell('Recreating the lab…');
    const { message } = await requestJSON(`${labPath}lesson`, body);
    if (!message) return this.#dialog.close();
    await this.open();
    this.#tell(message, 'bad');
  }
}
