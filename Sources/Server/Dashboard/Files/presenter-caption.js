// The one caption of the presenter's view: the latest event while it is new, and otherwise what the swarm waits for.
import { t } from './language.js';

export const presenterNodeLimit = 16;
const eventCaptionWallMs = 4000;
// A leader sends a heartbeat every second.
const missedRaftHeartbeatMs = 2000;
// An agent's heartbeat is due after a third of the time that the leader allows.
const overdueHeartbeatShare = 0.4;

// Whether the leader is counting down to marking this machine Down.
export function isHeartbeatOverdue(machine, { at, timers, picture }) {
  const timer = timers?.heartbeat.get(machine.id);
  // A leader without a majority has deadlines, but cannot act on them.
  if (!timer?.deadline || picture.standing[0] !== 'good') return false;
  const isSilent = !machine.up || machine.frozen
    || (machine.id !== timer.manager && picture.isSevered(machine.id, timer.manager, '2377/tcp'));
  return isSilent || at - timer.at > (timer.deadline - timer.at) * overdueHeartbeatShare;
}

// Returns { kind, text }, where the kind is that of a timeline event.
export function captionFor(moment, { script, clock }) {
  const count = moment.picture.machines.length;
  if (count > presenterNodeLimit) {
    const text = t('This view shows up to {limit} nodes, and the lab has {count}. Press Esc for the dashboard.',
      { limit: presenterNodeLimit, count });
    return { kind: 'news', text };
  }
  const cue = script.cueAt(moment.at);
  if (cue && moment.at - cue.at < eventCaptionWallMs * clock.speed) return { kind: cue.kind, text: cue.text() };
  return captionWithoutLeader(moment) ?? captionWithLeader(moment);
}

function captionWithoutLeader({ at, timers, picture }) {
  const [tone, standing] = picture.standing;
  if (tone === 'good') return null;
  if (tone === 'bad') return { kind: 'failure', text: t('{standing}. Surviving tasks keep running, but nothing can change.', { standing }) };
  if (picture.machines.some(machine => machine.raft?.role === 'candidate')) {
    return { kind: 'election', text: t('No candidate has a majority. The next timer to run out starts another election.') };
  }
  const isWaiting = [...timers?.election.values() ?? []].some(timer => timer.deadline && at - timer.at > missedRaftHeartbeatMs);
  if (!isWaiting) return { kind: 'news', text: standing };
  return { kind: 'election', text: t('No heartbeat comes from a leader. The first timer to run out starts an election.') };
}

function captionWithLeader(moment) {
  const { machines, tasks, leader } = moment.picture;
  const overdue = machines.filter(machine => isHeartbeatOverdue(machine, moment));
  if (overdue.length > 0) {
    const nodes = overdue.length > 2 ? t('{count} nodes', { count: overdue.length }) : overdue.map(own => own.id).join(', ');
    return { kind: 'election', text: t('The leader waits for a heartbeat from {nodes}. No task is replaced until the deadline.', { nodes }) };
  }
  const starting = tasks.find(task => task.look === 'coming' && task.node && !task.isUnwanted);
  if (starting) return { kind: 'deploy', text: t('{name} is assigned to {node}, and does not run yet.', starting) };
  const candidate = machines.find(machine => machine.raft?.role === 'candidate');
  if (candidate) {
    return { kind: 'election', text: t('{node} cannot win without a majority. {leader} leads the others.', { node: candidate.id, leader: leader.id }) };
  }
  const text = leader.raft.managers.length > 1
    ? t('{id} leads. Each of its heartbeats resets the other managers’ election timers.', leader)
    : t('{id} leads. Each heartbeat from a node resets that node’s deadline.', leader);
  return { kind: 'news', text };
}
