// The ends of the managers' Raft logs, with the entries of one index in one column.
import { el } from './dom.js';
import { t } from './language.js';

/**
 * @typedef {object} ManagerLog docs/internals/feed.md describes the fields.
 * @property {string} manager
 * @property {boolean} [isStopped] Whether the manager does not run.
 * @property {number} lastIndex
 * @property {number} committed
 * @property {number[]} lastTerms
 * @property {number} lastTermSince
 * @property {{ kind: string, name: string | null, count: number } | null} [lastWrite]
 */

const logColumnCount = 4;

/** @param {ManagerLog[]} logs */
export function raftLogTable(logs) {
  // A log that has fallen behind keeps the column of its last entry.
  const ends = logs.map(log => log.lastIndex).sort((a, b) => b - a);
  const candidates = [...ends, ends[ends.length - 1] - 1, ends[0] - 1, ends[0] - 2, ends[0] - 3];
  const indices = [...new Set(candidates)].filter(index => index > 0).slice(0, logColumnCount).sort((a, b) => a - b);
  return el('div', { role: 'group', 'aria-label': t('Raft log'), style: { '--logs': String(logs.length) } },
    el('div', { class: 'raft-log' },
      el('b', {}, t('Raft log')),
      indices.map((index, column) => el('span', { class: 'raft-index' }, index > indices[column - 1] + 1 ? '…' : '#', String(index)))),
    logs.map(log => el('div', { class: ['raft-log', log.isStopped && 'is-stopped'], 'data-manager': log.manager },
      el('b', {}, log.manager),
      indices.map(index => raftLogCell(log, index, logs)),
      el('span', { class: ['raft-write', log.committed < log.lastIndex && 'is-pending'] },
        log.isStopped ? stoppedLogText(ends[0] - log.lastIndex) : lastWriteText(log)))));
}

/**
 * @param {ManagerLog} log
 * @param {number} index
 * @param {ManagerLog[]} logs
 */
function raftLogCell(log, index, logs) {
  if (index > log.lastIndex) return el('span');
  // The feed has only the last terms, but a committed entry is the same in all logs.
  const isCommitted = index <= log.committed;
  const terms = (isCommitted ? logs.filter(other => index <= other.committed) : [log]).map(({ lastIndex, lastTerms, lastTermSince }) =>
    lastTerms.at(index >= lastTermSince ? -1 : index - lastIndex - 1));
  return el('span', { class: ['raft-cell', isCommitted && 'is-committed'] }, String(terms.find(Boolean) ?? '·'));
}

/** @param {number} count How many entries the longest log has more. */
function stoppedLogText(count) {
  return `✕ ${count > 0 ? t('off, {count} behind', { count }) : t('off')}`;
}

/** @param {ManagerLog} log */
function lastWriteText({ lastIndex, lastWrite }) {
  if (!lastWrite) return '';
  const { name, count } = lastWrite;
  const kind = t(lastWrite.kind);
  return `#${lastIndex} ${name === null ? t('{kind} removed', { kind }) : `${kind} ${name}`}${count > 1 ? ` +${count - 1}` : ''}`;
}
