// The tally of a lesson's predictions and quizzes, made for a projector: it shows no names, and the right answer
// only on request.
import { el } from './dom.js';
import { t } from './language.js';
import { markdownViews } from './lesson-markdown.js';
import { TitledDialog } from './teacher-dialog.js';
import { lessonSummary } from './teacher-roster.js';

const questionViews = tree => markdownViews(tree, {
  link: (_target, children) => children,
  picture: (_target, description) => description,
  // Folded text may hold the answer.
  fold: () => null,
});

export class AnswersDialog {
  #dialog = new TitledDialog('answers');
  #roster = null;
  #index = 0;
  #showsVotes = true;
  #isRevealed = false;

  get #lesson() {
    return lessonSummary(this.#roster, this.#roster.lesson);
  }

  // Opens at the last question that half of the students have answered. One fast student does not move it ahead.
  open() {
    const half = Math.max(1, this.#roster.students.length / 2);
    this.#dialog.open(t('Answers'));
    this.#showQuestion(Math.max(0, this.#lesson.questions.findLastIndex(question => question.answered >= half)));
  }

  update(roster) {
    const isNewLesson = roster.lesson !== this.#roster?.lesson;
    this.#roster = roster;
    if (isNewLesson) this.#showQuestion(0);
    else this.#render();
  }

  #showQuestion(index) {
    this.#index = index;
    this.#isRevealed = false;
    this.#render();
  }

  #toggleVotes() {
    this.#showsVotes = !this.#showsVotes;
    this.#render();
  }

  #toggleAnswer() {
    this.#isRevealed = !this.#isRevealed;
    this.#render();
  }

  #render() {
    if (!this.#dialog.isOpen) return;
    const { questions } = this.#lesson;
    const question = questions[this.#index] ?? questions[0];
    if (!question) return this.#dialog.render(t('Answers'), el('p', {}, t('This lesson has no predictions or quizzes.')));
    const title = [
      question.kind === 'quiz' ? t('Quiz') : t('Prediction'),
      t('{answered} of {total} answered', { answered: question.answered, total: this.#roster.students.length }),
      question.unsure > 0 && t('not sure: {unsure}', question),
    ];
    this.#dialog.render(title.filter(Boolean).join(' · '), [this.#tally(question), this.#controls(question, questions.length)]);
  }

  #tally(question) {
    return el('section', { class: 'tally', tabindex: '0', 'aria-label': t('Answers') },
      el('div', { class: 'question' }, questionViews(question.textTree)),
      question.options.length > 0
        ? el('ol', {}, question.options.map(option => this.#option(option, question.answered)))
        : this.#showsVotes && el('ul', {}, question.texts.map(text => el('li', { class: 'card', dir: 'auto' }, text))),
      this.#isRevealed && question.explanation
        && el('div', { class: 'callout good' }, questionViews(question.explanationTree)));
  }

  #option({ textTree, correct, count }, answered) {
    const isMarked = this.#isRevealed && correct;
    const percent = this.#showsVotes ? 100 * count / (answered || 1) : 0;
    return el('li', { class: isMarked && 'good' },
      el('p', {},
        el('span', {}, questionViews(textTree), ' ', isMarked && el('span', { class: 'tag' }, `✓ ${t('Right answer')}`)),
        this.#showsVotes && el('strong', { class: 'votes' }, count)),
      el('div', { class: 'meter' }, el('span', { style: { width: `${percent}%` } })));
  }

  #controls(question, questionCount) {
    const stepButton = (label, index) => el('button', {
      disabled: index < 0 || index >= questionCount, onclick: () => this.#showQuestion(index),
    }, label);
    return el('div', { class: 'bar' },
      stepButton(t('Previous'), this.#index - 1),
      stepButton(t('Next'), this.#index + 1),
      el('span', { class: 'muted' }, t('Question {number} of {total}', { number: this.#index + 1, total: questionCount })),
      el('button', { onclick: () => this.#toggleVotes() }, this.#showsVotes ? t('Hide votes') : t('Show votes')),
      question.options.length > 0 && el('button', { class: 'primary', onclick: () => this.#toggleAnswer() },
        this.#isRevealed ? t('Hide the answer') : t('Reveal the answer')));
  }
}
