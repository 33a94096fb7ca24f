// The column of sentences: what has happened in the lab, or the story of the one thing that is chosen.
import { el } from './dom.js';
import { countUpTo } from './film.js';
import { loadOf, taskChips } from './machines.js';
import { clockText, markSigns } from './timeline.js';

const mostSentences = 60;

export function whyView(board, picture) {
  const { film, chosen, at } = board;
  if (!chosen) {
    const count = countUpTo(film.happenings, at);
    const news = film.happenings.slice(Math.max(0, count - 5000), count).filter(own => own.kind !== 'detail');
    return [
      el('h2', { id: 'why-title' }, 'What happened'),
      el('p', { class: 'muted' }, 'Newest first. Select a node, task or service to see its events and their causes.'),
      sentences(board, news.slice(-mostSentences).reverse()), el('p', { class: 'muted' }, board.remarks.join(' ')),
    ];
  }
  const among = things => things.find(thing => thing.id === chosen);
  const [machine, service, task] = [picture.machines, picture.services, picture.tasks].map(among);
  const name = machine?.id ?? (service ?? task)?.name;
  return [
    el('div', { class: 'bar', 'data-key': 'head' },
      el('h2', { id: 'why-title' }, name ? `Why: ${name}` : 'Does not exist at this time'),
      el('button', { onclick: () => board.choose(null) }, 'Close')),
    machine && machineFacts(board, picture, machine), service && serviceFacts(board, picture, service),
    task && taskFacts(board, picture, task), name && board.controls?.onExplain(chosen),
    el('h3', {}, 'Its story'), sentences(board, film.story(chosen, at, mostSentences)),
    el('p', { class: 'muted' }, board.remarks.join(' ')),
  ];
}

function sentences(board, happenings) {
  const line = ({ kind, text, at, shownAt, number }) => el('li', { class: kind, 'data-key': number },
    el('button', { class: 'plain', title: 'Show this moment', onclick: () => board.seek(shownAt) },
      el('time', {}, clockText(at, 1))),
    el('span', { class: 'sign', 'aria-hidden': true }, markSigns[kind] ?? '·'), el('span', {}, text));
  return el('ol', {}, happenings.map(line));
}

function machineFacts(board, picture, machine) {
  const { member, up } = machine;
  return [
    el('p', {},
      `The machine at ${machine.address} is ${up ? `up, with ${loadOf(machine)}` : 'down'}. `,
      member && `The swarm lists it as a ${member.role}: ${member.status}, ${member.availability}. `,
      member?.status === 'ready' && !up && 'Only a leader can mark it Down, after three missed heartbeats.'),
    labelLine(member?.labels ?? []), el('div', { class: 'bar' }, board.controls?.onMachine(machine, picture)),
    taskChips(board, machine.tasks, 200, 40),
  ];
}

function serviceFacts(board, picture, service) {
  return [
    el('p', {}, `A ${service.mode} service of ${service.image}.`), labelLine(service.labels),
    obstacleLines(picture, service.id), el('div', { class: 'bar' }, board.controls?.onLogs(service, picture)),
    taskChips(board, service.tasks, 200, 40),
  ];
}

function taskFacts(board, picture, task) {
  const others = picture.tasks.filter(other => other.name === task.name && other !== task);
  const asides = {
    dead: 'Its container is gone, but the swarm does not know that yet.',
    'given up': task.node && 'Its node has not reported that the task stopped.',
    'to stop': 'Its container is still running: it is stopping, or its node has not been told to stop it.',
    new: 'It is waiting for an IP address on each of its networks. If this lasts, one of them has run out of addresses.',
    old: 'It was created before the service’s last update.',
  };
  return [
    el('p', { class: 'muted' }, el('code', {}, task.id.slice(0, 12)), ` · ${task.image}`),
    el('p', {},
      `Current state: ${task.state}${task.node ? ` on ${task.node}` : ''}. Desired state: ${task.desired}. `,
      asides[task.word]),
    task.error && el('p', { class: 'bad' }, task.error),
    task.state === 'pending' && !task.isPast && obstacleLines(picture, task.service),
    el('div', { class: 'bar' }, task.node && board.controls?.onLogs(task, picture)),
    others.length > 0 && [el('h3', {}, 'In the same slot'), taskChips(board, others, 5, 10)],
  ];
}

function obstacleLines(picture, service) {
  const reasons = picture.scene.obstacles.get(service)?.reasons ?? [];
  return reasons.length > 0 && [el('h3', {}, 'Why it cannot be scheduled'), reasons.map(reason => el('p', {}, reason))];
}

function labelLine(labels) {
  return labels.length > 0 && el('p', { class: 'muted' }, 'Labels: ', labels.join(', '));
}
