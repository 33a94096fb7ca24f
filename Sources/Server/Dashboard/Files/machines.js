// The nodes and their tasks: as they are, and as a manager believes them to be.
import { el } from './dom.js';
import { icon } from './icons.js';
import { t } from './language.js';
import { menuButton } from './menu.js';
import { faultVerb, linkFaultText } from './picture.js';
import { tag, taskChips } from './task-chips.js';

// With more nodes than this, workers are small tiles.
export const nodeCardLimit = 16;
// Beyond this many nodes, only those with a fault are drawn.
const nodeTileLimit = 600;
const nodeFaultTags = {
  kill: 'killed', 'power-cut': 'no power', stop: 'stopped', wipe: 'wiped', freeze: 'frozen', cut: 'cut off',
  'fill-disk': 'disk full', hang: 'task hung', unhealthy: 'task unhealthy',
};

export function truthView(board, picture) {
  const total = picture.machines.length;
  return [
    nodeLayoutView(picture, picture.partition, machine => actualNodeCard(board, picture, machine)),
    total > nodeTileLimit && el('p', { class: 'muted' },
      t('Showing the first {count} of {total} nodes, plus any with a fault.', { count: nodeTileLimit, total })),
    unplacedTasksView(board, picture),
  ];
}

export function beliefView(board, belief, truth) {
  const { id, raft } = belief.witness;
  const heading = text => el('div', { class: 'belief-summary' },
    el('h3', {}, t('As seen by {node}', { node: id })), ' ', text);
  if (!raft) return heading(t('{node} is not a running manager at this time, so it has no view.', { node: id }));
  return [
    heading([believedLeaderText(belief.witness), ' ', storeLagText(raft, truth)]),
    nodeLayoutView(belief, null, machine => machine.member && believedNodeCard(board, belief, truth, machine)),
    unplacedTasksView(board, belief),
  ];
}

// Describes a node's containers, and the share of its resources that their tasks reserve.
export function nodeLoadText({ tasks, containers, member }) {
  const reservedPercent = resource => {
    const reserved = tasks.filter(task => !task.isPast).reduce((sum, task) => sum + (task.reserved?.[resource] ?? 0), 0);
    return member ? Math.round(100 * reserved / member.resources[resource]) : 0;
  };
  const cpu = reservedPercent('cpus');
  const memory = reservedPercent('memory');
  return [
    containers.length === 1 ? t('1 container') : t('{count} containers', { count: containers.length }),
    cpu > 0 && t('{cpu}% CPU reserved', { cpu }), memory > 0 && t('{memory}% memory reserved', { memory }),
  ].filter(Boolean).join(', ');
}

function believedLeaderText({ id, raft }) {
  if (!raft.leader) return t('It knows of no leader in term {term}.', raft);
  if (raft.leader === id) return t('It sees itself as the leader in term {term}.', raft);
  return t('It sees {leader} as the leader in term {term}.', raft);
}

function storeLagText(raft, truth) {
  const peers = truth.machines.filter(machine => raft.managers.includes(machine.id));
  const count = Math.max(...peers.map(peer => peer.raft?.applied ?? 0)) - raft.applied;
  if (count <= 0) return t('No manager has a newer store.');
  return count === 1 ? t('Its store is 1 Raft commit behind.') : t('Its store is {count} Raft commits behind.', { count });
}

// Puts managers above workers. Each side of a partition gets its own column, as do nodes that are on neither side.
function nodeLayoutView(picture, partition, cardView) {
  const shown = picture.machines.filter((machine, index) => index < nodeTileLimit || isImpaired(picture, machine))
    .slice(0, 2 * nodeTileLimit);
  const sideOf = ({ id }) => partition?.sides.findIndex(side => side.includes(id)) ?? -1;
  const columns = [0, 1, -1].map(side => ({
    side,
    managers: shown.filter(machine => machine.isManager && sideOf(machine) === side),
    workers: shown.filter(machine => !machine.isManager && sideOf(machine) === side),
  })).filter(column => column.managers.length + column.workers.length > 0);
  const widths = columns.map(({ managers, workers }) => Math.max(managers.length, workers.length));
  const style = { 'grid-template-columns': widths.map(width => `minmax(var(--node-width), ${width}fr)`).join(' ') };
  return el('div', { class: 'node-columns', style },
    columns.map(({ side, managers, workers }) => el('div', { class: 'node-column', 'data-side': 'AB'[side] },
      el('p', { class: 'node-column-title' }, partition && partitionSideTitle(picture, side, managers.length)),
      el('div', { class: 'rank' }, managers.map(cardView)),
      el('div', { class: 'gap' }, el('span', { class: 'tag outside' }, t('outside'))),
      el('div', { class: ['rank', shown.length > nodeCardLimit && 'dense'] }, workers.map(cardView)))));
}

// The side of a partition that has a majority of the managers is not drawn as broken.
function isImpaired(picture, { id, faults }) {
  return faults.some(fault => fault !== picture.partition || !picture.majoritySide.has(id));
}

function partitionSideTitle(picture, side, count) {
  if (side < 0) return t('Reaches both sides');
  const total = picture.machines.filter(machine => machine.isManager).length;
  return [el('b', {}, t('Side {side}', { side: 'AB'[side] })), ' · ', t('{count} of {total} managers', { count, total })];
}

function actualNodeCard(board, picture, machine) {
  const { id, raft, up, others } = machine;
  const leads = raft?.role === 'leader';
  const faults = machine.faults.filter(fault => fault !== picture.partition);
  const containerNames = others.slice(0, 6).map(container => container.name.replace(/\.\w{25}$/, ''));
  return nodeCardView(board, picture, machine, {
    classes: [leads && 'leads', isImpaired(picture, machine) && 'hurt', !up && 'dead'],
    tags: [
      leads && tag('warn', t('★ Leader')), raft?.role === 'candidate' && tag('warn', t('asks for votes')),
      !up && faults.length === 0 && tag('bad', t('off')),
      up && machine.swarm !== 'active' && tag('muted', machine.swarm === 'inactive' ? t('no swarm') : machine.swarm),
      faults.map(fault => tag('bad', nodeFaultText(fault, id))),
      machine.openFirewall && tag('muted', machine.openFirewall),
    ],
    controls: board.controls,
    note: others.length > 0 && t('Containers: {names}', { names: containerNames.join(', ') }),
  });
}

function believedNodeCard(board, belief, truth, machine) {
  const { raft } = belief.witness;
  const actual = truth.machines.find(other => other.id === machine.id);
  const leads = raft.leader === machine.id;
  const summary = ({ member, tasks }) =>
    `${member?.status} ${member?.availability} ${tasks.filter(task => task.look === 'running').map(task => task.id)}`;
  const isMistaken = summary(machine) !== summary(actual) || leads !== (truth.leader === actual)
    || !actual.up && machine.member.status === 'ready';
  return nodeCardView(board, belief, machine, {
    classes: [leads && 'leads', isMistaken && 'mistaken'],
    tags: [
      leads && tag('warn', t('★ Leader')), raft.unreachable.includes(machine.id) && tag('bad', t('unreachable')),
      isMistaken && tag('info', t('out of date')),
    ],
  });
}

function nodeCardView(board, picture, machine, { classes, tags, controls, note }) {
  const { id, member } = machine;
  const isTile = !machine.isManager && picture.machines.length > nodeCardLimit;
  const heading = el('div', { class: 'machine-heading' },
    !isTile && icon(machine.isManager ? 'manager' : 'worker'),
    el('h3', {}, el('button', { class: 'plain', onclick: () => board.choose(id) }, id)), tags,
    member && member.status !== 'ready' && tag(member.status === 'down' ? 'bad' : 'muted', member.status),
    member && member.availability !== 'active' && tag('warn', member.availability));
  return el('div', {
    class: ['card machine', ...classes, (board.chosen === id || board.picked?.has(id)) && 'chosen'],
    'data-key': id, 'data-place': id, onclick: event => event.target.closest('button') || board.choose(id),
  }, heading, isTile ? nodeTileDots(machine) : [
    controls && menuButton(t('Actions for {node}', { node: id }), () => controls.nodeMenu(machine, picture)),
    el('p', { class: 'muted secondary' },
      member && `${t(member.role)} · `, picture.witness ? member.status : nodeLoadText(machine)),
    taskChips(board, machine.tasks, 24, 3), note && el('p', { class: 'muted' }, note),
  ]);
}

function nodeTileDots(machine) {
  return el('div', { class: 'dots', role: 'img', 'aria-label': nodeLoadText(machine) },
    machine.tasks.slice(0, 18).map(task => el('span', { class: ['task', task.look], style: { '--hue': task.hue } })));
}

function unplacedTasksView(board, picture) {
  return picture.unplaced.length > 0 && el('div', { class: 'bar tray', 'data-key': 'tray' },
    el('h3', {}, t('Waiting for a node')), taskChips(board, picture.unplaced, 40, 0));
}

function nodeFaultText(fault, id) {
  if (faultVerb(fault).endsWith('-link')) return linkFaultText(fault);
  if (fault.sides.length === 2) {
    const others = fault.sides.find(side => !side.includes(id));
    return t('cut from {nodes}', { nodes: others.slice(0, 2).join(', ') + (others.length > 2 ? '…' : '') });
  }
  const verb = faultVerb(fault);
  return t(nodeFaultTags[verb] ?? [verb, ...fault.words.split(' ').slice(2)].join(' '));
}
