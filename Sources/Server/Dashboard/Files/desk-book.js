// The text of a lab, whose blocks run with a click. The desk knows each by the line on which it begins.
import { el } from './dom.js';
import { proseBlocks, proseSpans } from './desk-markdown.js';
import { isKoreanLesson } from './lesson-names.js';

export class DeskBook {
  element = el('article', { class: 'desk-book', tabindex: '0', 'aria-label': 'Lesson text' });
  // The name of the lesson's file.
  id = null;
  #misfit = el('p', { class: 'desk-misfit' });
  #blocks = new Map();
  #scripts = new Map();
  #isNew = false;
  #send;
  #restart;

  constructor(send, restart) {
    [this.#send, this.#restart] = [send, restart];
    this.element.hidden = true;
  }

  open({ id, parts, hasTranslation }, isNewLab) {
    const title = () => this.element.querySelector('h2')?.textContent;
    const [before, scrolled] = [title(), this.element.scrollTop];
    this.#blocks.clear();
    this.#scripts.clear();
    const isKorean = isKoreanLesson(id);
    [this.id, this.element.lang] = [id, isKorean ? 'ko' : ''];
    this.element.replaceChildren(this.#misfit);
    if (hasTranslation) {
      const [lang, label] = isKorean ? ['en', 'English'] : ['ko', '한국어'];
      const onclick = () => this.#send({ do: 'translate' });
      this.element.append(el('button', { class: 'translate', lang, onclick }, label));
    }
    for (const part of parts) this.element.append(this.#part(part));
    this.element.hidden = false;
    this.#isNew = isNewLab || title() !== before;
    this.element.scrollTop = this.#isNew ? 0 : scrolled;
  }

  showProgress({ misfit, done, scripts }) {
    const remedy = el('button', { onclick: this.#restart }, 'Recreate the lab for this lesson');
    this.#misfit.replaceChildren(...(misfit ? [misfit, ' ', remedy] : []));
    for (const [line, script] of scripts) this.#scripts.get(line)?.replaceChildren(script);
    const finished = new Set(done);
    for (const block of this.#blocks.values()) {
      block.isDone = block.lines.every((line) => finished.has(line));
      this.#mark(block);
    }
    // Who comes back, or has caught up by `lab goto`, finds the text where the lab is.
    const last = [...this.#blocks.values()].findLast((block) => block.isDone)?.element;
    if (this.#isNew && last && !misfit) this.element.scrollTop = last.offsetTop + last.offsetHeight;
    this.#isNew = false;
  }

  finish({ line, sentences }) {
    const block = this.#blocks.get(line);
    if (!block) return;
    block.isRunning = false;
    block.element.classList.add('desk-tried');
    block.remarks.replaceChildren(...sentences.map((sentence) => el('p', {}, proseSpans(sentence))));
    this.#mark(block);
  }

  #mark({ element, button, state, remarks, isRunning, isDone }) {
    if (isDone) element.classList.add('desk-tried');
    button.setAttribute('aria-disabled', String(Boolean(isRunning)));
    const text = isRunning ? 'Running…' : remarks.firstChild ? 'Not yet' : isDone ? '✓ Done' : '';
    if (state.textContent !== text) state.textContent = text;
  }

  #part(part) {
    if (part.prose) return proseBlocks(part.prose);
    if (part.commands) return this.#commands(part.commands);
    if (!part.exercise) return this.#block([part.line], 'Write', `${part.file} on ${part.place}`, [part.text]);
    const exercise = this.#block([part.line], 'Check', part.exercise);
    exercise.classList.add('desk-exercise');
    if (part.solution.length) {
      exercise.append(el('details', {}, el('summary', {}, 'Solution'), this.#commands(part.solution)));
    }
    return exercise;
  }

  #commands(commands) {
    const text = commands.map(({ line, place, expected }) => {
      this.#scripts.set(line, el('kbd'));
      return el('span', {}, place === 'laptop' ? '$ ' : `${place}# `, this.#scripts.get(line), '\n',
        expected.map((printed) => el('samp', {}, `${printed}\n`)));
    });
    const places = [...new Set(commands.map(({ place }) => place))].join(', ');
    return this.#block(commands.map(({ line }) => line), 'Run', `on ${places}`, text);
  }

  #block(lines, verb, what, text) {
    const start = () => {
      if (block.isRunning || !this.#send({ do: 'click', line: lines[0] })) return;
      block.isRunning = true;
      this.#mark(block);
    };
    const button = el('button', { type: 'button', 'aria-label': `${verb} ${what}`, onclick: start }, verb);
    const state = el('span', { class: 'desk-state', 'aria-live': 'polite' });
    const remarks = el('div', { class: 'desk-remarks', 'aria-live': 'polite' });
    // Who drags over the text wants to copy it.
    const onclick = () => getSelection().isCollapsed && start();
    const head = el('div', { class: 'desk-head' }, button, el('span', {}, what), state);
    const body = text ? el('pre', { tabindex: '0', onclick }, ...text) : null;
    const block = { lines, button, state, remarks, element: el('div', { class: 'desk-block' }, head, body, remarks) };
    this.#blocks.set(lines[0], block);
    return block.element;
  }
}
