// The machines and their tasks: as they are, and as a manager believes them to be.
import { el } from './dom.js';
import { faultVerb, plural } from './picture.js';

// Beyond so many, machines are small tiles; beyond the second number only those in trouble are added.
export const roomyLimit = 16;
const tileLimit = 600;
const faultWords = {
  kill: 'killed', 'power-cut': 'no power', stop: 'stopped', wipe: 'wiped', freeze: 'frozen', cut: 'cut off',
  'fill-disk': 'disk full', hang: 'task hung', unhealthy: 'task unhealthy',
};

// The larger side of a partition is not drawn as broken.
const hurts = ({ sides }, id) => sides.some(own => own.includes(id) && sides.every(side => own.length <= side.length));
const isHurt = machine => machine.faults.some(fault => hurts(fault, machine.id));

export const tag = (tone, text) => el('span', { class: ['tag', tone] }, text);
export const gauge = share => el('div', { class: 'gauge' }, el('span', { style: { width: `${share * 100}%` } }));

export function truthView(board, picture) {
  const [managers, workers] = ranks(picture, machine => trueCard(board, picture, machine));
  return [
    managers, el('div', { class: 'gap' }, el('span', { class: 'tag muted', 'data-place': '' }, 'outside')), workers,
    picture.machines.length > tileLimit && el('p', { class: 'muted' },
      `Showing the first ${tileLimit} of ${picture.machines.length} nodes, plus any with a fault.`),
    tray(board, picture),
  ];
}

export function beliefView(board, belief, truth) {
  const { id, raft } = belief.witness;
  const title = el('h3', {}, `As seen by ${id}`);
  if (!raft) return [title, el('p', {}, `${id} is not a running manager at this time, so it has no view.`)];
  const behind = truth.machines.filter(machine => raft.managers.includes(machine.id))
    .reduce((most, machine) => Math.max(most, machine.raft?.applied ?? 0), 0) - raft.applied;
  const replicas = service => `${service.name} ${service.tasks.filter(task => task.look === 'running').length}`
    + (service.replicas === null ? '' : `/${service.replicas}`);
  return [
    title,
    el('p', {},
      raft.leader ? `It sees ${raft.leader === id ? 'itself' : raft.leader} as the leader` : 'It knows of no leader',
      ` in term ${raft.term}. `,
      behind > 0 ? `Its store is ${plural(behind, 'Raft commit')} behind. ` : 'Its store is up to date. ',
      belief.services.length > 0 && `Running tasks in its view: ${belief.services.map(replicas).join(', ')}.`),
    ranks(belief, machine => machine.member && believedCard(board, belief, truth, machine)), tray(board, belief),
  ];
}

// The tasks that count, and after them the latest of those that are history.
export function taskChips(board, tasks, limit, pastLimit) {
  const shown = [
    ...tasks.filter(task => !task.isPast).slice(0, limit), ...tasks.filter(task => task.isPast).slice(0, pastLimit),
  ];
  return el('div', { class: 'bar' },
    shown.map(task => el('button', {
      class: ['task', task.look, board.chosen === task.id && 'chosen'], style: { '--hue': task.hue },
      'data-key': task.id, 'data-task': task.name, title: task.image, onclick: () => board.choose(task.id),
    }, task.name, ' ', el('small', { class: !task.word && 'sr-only' }, task.word || 'running'))),
    tasks.length > shown.length && el('span', { class: 'muted' }, `${tasks.length - shown.length} more`));
}

export function loadOf(machine) {
  const held = machine.tasks.filter(task => !task.isPast);
  const shares = [['cpus', 'CPU'], ['memory', 'memory']].map(([field, name]) => {
    const reserved = held.reduce((sum, task) => sum + (task.reserved?.[field] ?? 0), 0);
    return reserved > 0 && machine.member && `${Math.round(100 * reserved / machine.member.resources[field])}% ${name}`;
  }).filter(Boolean);
  return plural(machine.containers.length, 'container') + (shares.length ? `, ${shares.join(' and ')} reserved` : '');
}

function ranks(picture, card) {
  const shown = picture.machines.filter((machine, place) => place < tileLimit || isHurt(machine));
  return [true, false].map(isManager => {
    const rank = shown.filter(machine => machine.isManager === isManager).slice(0, 2 * tileLimit);
    return el('div', { class: ['rank', !isManager && shown.length > roomyLimit && 'dense'] }, rank.map(card));
  });
}

function trueCard(board, picture, machine) {
  const { id, raft, up } = machine;
  const tags = [
    raft?.role === 'leader' && tag('warn', '★ Leader'), raft?.role === 'candidate' && tag('warn', 'asks for votes'),
    !up && machine.faults.length === 0 && tag('bad', 'off'),
    up && machine.swarm !== 'active' && tag('muted', machine.swarm === 'inactive' ? 'no swarm' : machine.swarm),
    machine.faults.map(fault => tag(hurts(fault, id) ? 'bad' : 'muted', faultLabel(fault, id))),
  ];
  const looks = [raft?.role === 'leader' && 'leads', isHurt(machine) && 'hurt', !up && 'dead'];
  return machineCard(board, picture, machine, looks, tags, () => [
    machine.others.length > 0 && el('p', { class: 'muted' },
      'Containers: ', machine.others.slice(0, 6).map(other => other.name.replace(/\.\w{25}$/, '')).join(', ')),
    el('div', { class: 'bar deeds' }, board.controls?.onCard(machine)),
  ]);
}

function believedCard(board, belief, truth, machine) {
  const { raft } = belief.witness;
  const real = truth.machines.find(other => other.id === machine.id);
  const leads = raft.leader === machine.id;
  const summary = ({ member, tasks }) =>
    `${member?.status} ${member?.availability} ${tasks.filter(task => task.look === 'running').map(task => task.id)}`;
  const isMistaken = summary(machine) !== summary(real) || leads !== (truth.leader === real)
    || !real.up && machine.member.status === 'ready';
  return machineCard(board, belief, machine, [leads && 'leads', isMistaken && 'mistaken'], [
    leads && tag('warn', '★ Leader'), raft.unreachable.includes(machine.id) && tag('bad', 'unreachable'),
    isMistaken && tag('warn', 'out of date'),
  ], () => []);
}

function machineCard(board, picture, machine, looks, tags, more) {
  const { id, member } = machine;
  const isTile = !machine.isManager && picture.machines.length > roomyLimit;
  const head = el('div', { class: 'bar' },
    el('h3', {}, el('button', { class: 'plain', onclick: () => board.choose(id) }, id)), tags,
    member && member.status !== 'ready' && tag(member.status === 'down' ? 'bad' : 'muted', member.status),
    member && member.availability !== 'active' && tag('warn', member.availability));
  return el('div', {
    class: ['card machine', ...looks, (board.chosen === id || board.picked?.has(id)) && 'chosen'],
    'data-key': id, 'data-place': id, onclick: event => event.target.closest('button') || board.choose(id),
  }, head, isTile ? taskDots(machine) : [
    el('p', { class: 'muted' },
      [member?.role, picture.witness ? member.status : loadOf(machine)].filter(Boolean).join(' · ')),
    !picture.witness && gauge(machine.containers.length / picture.mostTasks),
    taskChips(board, machine.tasks, 24, 3), more(),
  ]);
}

function taskDots(machine) {
  return el('div', { class: 'dots', role: 'img', 'aria-label': loadOf(machine) },
    machine.tasks.slice(0, 18).map(task => el('span', { class: ['task', task.look], style: { '--hue': task.hue } })));
}

function tray(board, picture) {
  return picture.unplaced.length > 0 && el('div', { class: 'card tray', 'data-key': 'tray' },
    el('h3', {}, 'Waiting for a node'), taskChips(board, picture.unplaced, 40, 0));
}

function faultLabel(fault, id) {
  if (fault.sides.length === 2) return fault.sides[0].includes(id) ? '◧ side A' : '◨ side B';
  return faultWords[faultVerb(fault)] ?? [faultVerb(fault), ...fault.words.split(' ').slice(2)].join(' ');
}

// Lets each task that has just appeared fly in from where its slot was before.
export function flyTasks(stage, redraw) {
  const chips = () => [...stage.querySelectorAll('[data-task]')];
  const before = new Set(chips());
  const origins = new Map([...before].filter(chip => !chip.matches('.past'))
    .map(chip => [chip.dataset.task, chip.getBoundingClientRect()]));
  redraw();
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) return;
  for (const chip of chips().filter(own => !before.has(own) && origins.has(own.dataset.task))) {
    const [from, to] = [origins.get(chip.dataset.task), chip.getBoundingClientRect()];
    chip.animate({ translate: [`${from.x - to.x}px ${from.y - to.y}px`, '0 0'] }, { duration: 800, easing: 'ease' });
  }
}
