// Short labels for the active faults. Their words are those of `swarmlab chaos`, which are not translated.
import { t } from './language.js';

/** @typedef {{ id: string, words: string, sides: string[][], services?: string[] }} FaultRow */

/**
 * Returns a fault's words without its nodes, such as "slow-link 100ms".
 * @param {FaultRow} fault
 */
export function faultWithoutNodes({ words, sides }) {
  const nodes = new Set([...sides.flat(), '|']);
  const [verb, ...rest] = words.split(' ');
  return [verb, ...rest.filter(word => !word.split(',').every(name => nodes.has(name)))].join(' ');
}

/** @param {string[]} names */
export const nodeListText = names => names.length > 2 ? t('{count} nodes', { count: names.length }) : names.join(', ');
