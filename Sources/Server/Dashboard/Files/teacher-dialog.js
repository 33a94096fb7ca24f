// A modal dialog of the teacher's page, with a title and a Close button.
import { el, patch } from './dom.js';
import { iconButton } from './icons.js';
import { t } from './language.js';

export class TitledDialog {
  #element;

  constructor(id) {
    this.#element = el('dialog', { id, 'aria-labelledby': `${id}-title` });
    document.body.append(this.#element);
  }

  get isOpen() {
    return this.#element.open;
  }

  // Opens the dialog with new elements, so that no field keeps what was typed before.
  open(title, content) {
    this.#element.replaceChildren();
    this.render(title, content);
    this.#element.showModal();
  }

  render(title, content) {
    patch(this.#element,
      el('div', { class: 'dialog-title' },
        el('h2', { id: `${this.#element.id}-title` }, title),
        iconButton('close', t('Close'), () => this.close())),
      content);
  }

  close() {
    this.#element.close();
  }
}
