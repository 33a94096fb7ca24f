// The teacher's view: each student's progress, and the actions that apply to all labs.
import { labPath } from './address.js';
import { byId, el, groupBy, patch } from './dom.js';
import { lessonLabel } from './lesson-names.js';
import { delay, requestJSON } from './request.js';

const faultExamples = ['kill leader', 'kill worker1', 'cut leader', 'slow workers 500ms', 'restart all', 'heal all'];
const renewalWarning = 'Services and files will be lost. Results are kept.';
const resultLooks = { passed: ['good', '✓'], failed: ['bad', '✕'], 'not checked': ['muted', '○'] };

class TeacherView {
  #roster = null;

  constructor() {
    const form = (onsubmit, ...fields) => el('form', {
      class: 'bar', onsubmit: event => {
        event.preventDefault();
        onsubmit();
      },
    }, fields);
    patch(byId('class'),
      el('div', { class: 'bar' }, el('h1', {}, 'Your class'), el('span', { id: 'summary', class: 'muted' })),
      el('p', { id: 'notice', role: 'status' }),
      el('div', { class: 'panel bar' },
        'Students join at', el('code', { id: 'join-link' }),
        el('button', { id: 'joins', onclick: () => this.#post('joins', { open: !this.#roster.open }) }, 'Close joins')),
      el('div', { id: 'actions', class: 'panel bar' },
        form(() => this.#giveLesson(),
          el('label', {}, 'Next lesson ', el('select', { id: 'lesson' })), el('button', {}, 'Start for all')),
        form(() => this.#post('fault', { words: byId('fault').value.split(/\s+/).filter(Boolean) }),
          el('label', {}, 'Fault ',
            el('input', { id: 'fault', list: 'faults', required: '', placeholder: 'kill leader' })),
          el('datalist', { id: 'faults' }, faultExamples.map(value => el('option', { value }))),
          el('button', {}, 'Apply to all')),
        el('a', { href: `${labPath}results.csv`, download: '' }, 'Results as CSV')),
      el('div', { id: 'outcome', role: 'status', tabindex: '0' }),
      el('section', { id: 'roster', class: 'panel', 'aria-label': 'Students', tabindex: '0' }));
    this.#poll();
  }

  async #poll() {
    for (;;) {
      if (!document.hidden || !this.#roster) await this.#refresh();
      await delay(2000);
    }
  }

  async #refresh() {
    const roster = await requestJSON(`${labPath}roster`);
    patch(byId('notice'), roster.message && `${roster.message} This view reconnects after \`swarmlab class up\`.`);
    if (roster.message) return;
    const { students, seats, lessons, lesson, next, open } = roster;
    patch(byId('lesson'), lessons.map(own => el('option', { value: own.id }, lessonLabel(own))));
    if (lesson !== this.#roster?.lesson) byId('lesson').value = next ?? lesson;
    this.#roster = roster;
    patch(byId('join-link'), roster.joinURL);
    patch(byId('joins'), open ? 'Close joins' : 'Open joins');
    patch(byId('summary'),
      `${this.#title(lesson)} · ${students.length} of ${seats} seats`,
      ` · ${students.filter(own => own.online).length} online`,
      !open && ' · closed to new students');
    const columns = ['Student', 'Section', 'Exercises', 'Last failing check', 'Last command', 'Lab'];
    patch(byId('roster'), students.length === 0 ? 'Nobody has joined yet.' : el('table', {},
      el('thead', {}, el('tr', {}, columns.map(name => el('th', { scope: 'col' }, name)))),
      el('tbody', {}, students.map(student => this.#row(student)))));
  }

  #title(id) { return this.#roster.lessons.find(own => own.id === id)?.title ?? id; }

  #row(student) {
    const { number, name, activeAt, problem } = student;
    const exercises = student.exercises.filter(own => own.lesson === student.lesson);
    const failing = exercises.find(own => own.name === student.failingExercise);
    const idleMinutes = Math.floor((this.#roster.now - activeAt) / 60);
    const activity = activeAt === null ? 'not started' : idleMinutes < 1 ? 'active' : `idle for ${idleMinutes} min`;
    const action = (label, route, question) => el('button', {
      'aria-label': `${label} ${name}`, onclick: () => confirm(question) && this.#post(route, { student: number }),
    }, label);
    return el('tr', { 'data-key': number },
      el('th', { scope: 'row' },
        el('bdi', {}, name), ' ', el('span', { class: 'muted' }, student.online ? activity : 'offline')),
      el('td', {}, student.section || 'At the beginning',
        student.lessonID !== this.#roster.lesson && el('p', { class: 'muted' }, this.#title(student.lessonID)),
        problem && el('p', { class: 'bad' }, problem)),
      el('td', {}, exercises.map(own => [exerciseTag(own), ' '])),
      el('td', {}, failing && [el('strong', {}, `${failing.name}, attempt ${failing.checks}: `), failing.failure]),
      el('td', {}, el('code', {}, student.lastCommand)),
      el('td', {},
        el('a', {
          href: labPath + student.lab, target: '_blank', rel: 'noopener', 'aria-label': `Open the lab of ${name}`,
        }, 'Open'),
        action('Reset', 'reset', `Give ${name} a new lab for this lesson? ${renewalWarning}`),
        action('Remove', 'remove', `Remove ${name} from the class, and delete their lab and results?`)));
  }

  #giveLesson() {
    const id = byId('lesson').value;
    const question = `Give everybody a new lab for “${this.#title(id)}”? ${renewalWarning}`;
    if (confirm(question)) this.#post('lesson', { id });
  }

  async #post(route, body) {
    patch(byId('outcome'), 'Working…');
    const { message, done, skipped = [] } = await requestJSON(labPath + route, body);
    patch(byId('outcome'),
      message ? el('p', { class: 'bad' }, message)
        : el('p', {}, done === undefined ? 'Done.' : `Done in ${done} of ${done + skipped.length} labs.`),
      [...groupBy(skipped, own => own.reason)].map(([reason, students]) => el('p', { class: 'warn' },
        students.map(({ name }, place) => [place > 0 && ', ', el('bdi', {}, name)]), `: ${reason}`)));
    this.#refresh();
  }
}

function exerciseTag({ name, result, usedSolution }) {
  const [tone, sign] = resultLooks[result];
  return el('span', { class: ['tag', tone] },
    el('span', { role: 'img', 'aria-label': result }, sign), ` ${name}`, usedSolution && ' (solution)');
}

document.documentElement.classList.toggle('dark', matchMedia('(prefers-color-scheme: dark)').matches);
if (labPath) new TeacherView();
else patch(byId('class'), 'This tab does not have the access key. Open the teacher’s link that `swarmlab class status` prints.');
