// The question that comes before a lab's work is discarded.
import { el } from './dom.js';
import { t } from './language.js';

// Resolves to the `value` of the chosen entry of `choices`, or to '' if the student cancels.
export function askAboutLab(title, choices) {
  return new Promise(resolve => {
    const onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue);
    };
    const dialog = el('dialog', { class: 'lesson-dialog', 'aria-label': title, onclose },
      el('h2', {}, title),
      choices.filter(Boolean).map(({ value, label, effect }) => el('button', {
        class: 'lesson-choice', onclick: () => dialog.close(value),
      }, el('strong', {}, label), ' ', el('span', { class: 'muted' }, effect))),
      el('button', { autofocus: '', onclick: () => dialog.close() }, t('Cancel')));
    document.body.append(dialog);
    dialog.showModal();
  });
}
