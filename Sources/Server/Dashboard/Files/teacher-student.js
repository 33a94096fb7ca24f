// The dialog with one student's exercises and last commands. It follows the student while it is open.
import { labPath } from './address.js';
import { el } from './dom.js';
import { t } from './language.js';
import { markdownViews } from './lesson-markdown.js';
import { requestJSON } from './request.js';
import { TitledDialog } from './teacher-dialog.js';
import { currentExercises, exerciseMark, stuckTag, studentPosition } from './teacher-roster.js';

export class StudentDialog {
  #dialog = new TitledDialog('student');
  #number = null;
  #actions;

  constructor(actions) {
    this.#actions = actions;
  }

  open(student, roster) {
    this.#number = student.number;
    this.#dialog.open(el('bdi', {}, student.name));
    this.update(roster);
  }

  async update(roster) {
    if (!this.#dialog.isOpen) return;
    const student = roster.students.find(candidate => candidate.number === this.#number);
    if (!student) return this.#dialog.close();
    const { commands, story, repair, message } = await requestJSON(`${labPath}commands/${student.number}`);
    if (student.number !== this.#number) return;
    const buttons = this.#actions.studentMenu(student).flat().filter(Boolean).map(({ label, run, isDanger }) =>
      el('button', { 'data-key': label, class: isDanger && 'quiet danger', onclick: run }, label));
    this.#dialog.render([el('bdi', {}, student.name), ' ', stuckTag(student)], [
      el('p', { class: 'muted' }, studentPosition(student, roster), !student.online && ` · ${t('offline')}`),
      el('div', { class: 'bar' }, buttons),
      student.problem && el('p', { class: 'callout bad' }, student.problem),
      el('ul', {}, currentExercises(student).map(exerciseDetails)),
      el('h3', { class: 'eyebrow' }, t('Last commands, newest first')),
      message ? el('p', { class: 'bad' }, t(message)) : commandList(student, commands, roster.now),
      story && storyView(story, repair),
    ]);
  }
}

function storyView(story, repair) {
  const plain = { link: (_, children) => children, picture: (_, text) => text, fold: ({ children }) => children };
  return el('div', { class: 'story' },
    el('h3', { class: 'eyebrow' }, t('What is broken')), markdownViews(story, plain),
    el('h3', { class: 'eyebrow' }, t('A repair')), el('pre', {}, repair.join('\n')));
}

function exerciseDetails(exercise) {
  const facts = [
    exercise.checks > 0 && t('checks: {checks}', exercise),
    exercise.hints > 0 && t('hints: {hints}', exercise),
    exercise.usedSolution && t('saw the solution'),
    exercise.causes.length > 0 && t('causes: {causes}', { causes: exercise.causes.join(', ') }),
  ];
  return el('li', {},
    exerciseMark(exercise), ' ', el('strong', {}, exercise.name), ' ',
    el('span', { class: 'muted' }, facts.filter(Boolean).join(' · ')), ' ', exercise.failure);
}

function commandList({ lastCommand }, commands, now) {
  const isUnfinished = lastCommand.trim() !== '' && !commands.some(({ command }) => command.startsWith(lastCommand));
  if (commands.length === 0 && !isUnfinished) return el('p', {}, t('No commands yet.'));
  return el('ol', { class: 'commands', tabindex: '0', 'aria-label': t('Last commands, newest first') },
    isUnfinished && el('li', {},
      el('p', {}, el('code', {}, lastCommand), el('span', { class: 'tag' }, t('has not ended')))),
    commands.map(command => commandEntry(command, now)));
}

function commandEntry({ command, machine, output, status, failed, endedAt }, now) {
  const minutes = Math.floor((now - endedAt) / 60);
  return el('li', { 'data-key': `${endedAt} ${command}` },
    el('p', {},
      el('code', {}, el('span', { class: 'info' }, `${machine}$ `), command),
      el('span', { class: 'muted' }, minutes > 0 ? t('{minutes} min ago', { minutes }) : t('just now')),
      el('span', { class: ['tag', failed && 'bad', status === 0 && 'good'] },
        status === null ? t('stopped') : t('exit {status}', { status }))),
    output && el('pre', {}, output));
}
