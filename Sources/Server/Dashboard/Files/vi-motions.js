// Where the motions of vi lead in a text.
import { endOfLine, startOfLine } from './code-area.js';

const viWordPattern = /[\p{L}\p{N}_]+|[^\s\p{L}\p{N}_]+/gu;

/**
 * Returns the offsets of each word's first and last character. A capital key takes all between blanks for a word.
 * @param {string} text
 * @param {string} key
 */
export function viWords(text, key) {
  const matches = text.matchAll(/[A-Z]/.test(key) ? /\S+/g : viWordPattern);
  return [...matches].map(({ index, 0: word }) => ({ first: index, last: index + word.length - 1 }));
}

/**
 * Returns the offset to which a motion leads, or undefined if it is unknown or finds nothing.
 * @param {string} keys
 * @param {string} text
 * @param {number} at
 * @param {number} typedCount 0 if none was typed.
 * @returns {number | undefined}
 */
export function viMotionTarget(keys, text, at, typedCount) {
  const count = typedCount || 1;
  const start = startOfLine(text, at);
  const end = endOfLine(text, at);
  const lineStarts = [0, ...[...text.slice(0, -1).matchAll(/\n/g)].map(({ index }) => index + 1)];
  const line = lineStarts.findLastIndex(offset => offset <= at);
  const inLine = (/** @type {number} */ index, column = at - start) => {
    const first = lineStarts[Math.max(0, Math.min(index, lineStarts.length - 1))];
    return Math.min(first + column, endOfLine(text, first));
  };
  if (/^[ft].$/.test(keys)) {
    const parts = text.slice(at + 1, end).split(keys[1]);
    return parts.length > count ? at + parts.slice(0, count).join(keys[1]).length + Number(keys[0] === 'f') : undefined;
  }
  switch (keys) {
    case 'h': return Math.max(start, at - count);
    case 'l': case ' ': return Math.min(end, at + count);
    case 'j': return inLine(line + count);
    case 'k': return inLine(line - count);
    case '_': return inLine(line + count - 1, 0);
    case 'gg': return inLine(count - 1, 0);
    case 'G': return inLine((typedCount || lineStarts.length) - 1, 0);
    case '0': return start;
    case '^': return start + text.slice(start, end).search(/\S|$/);
    case '$': return Math.max(start, end - 1);
    case 'w': case 'W': return viWords(text, keys).filter(word => word.first > at)[count - 1]?.first ?? end;
    case 'e': case 'E': return viWords(text, keys).filter(word => word.last > at)[count - 1]?.last;
    case 'b': case 'B': return viWords(text, keys).filter(word => word.first < at).at(-count)?.first;
    default: return undefined;
  }
}

/**
 * Returns the range on which `d`, `c` or `y` acts, or null. A range of whole lines lacks its last line end.
 * @param {{ operator: string, motion: string, count: number }} command
 * @param {string} text
 * @param {number} at
 */
export function viOperatorRange({ operator, motion, count }, text, at) {
  const changesWord = operator === 'c' && /^w$/i.test(motion) && /\S/.test(text[at] ?? '');
  if (changesWord || /^iw$/i.test(motion)) {
    const words = viWords(text, motion).filter(word => word.last >= at).slice(0, count || 1);
    if (!(words[0]?.first <= at)) return null;
    return { from: changesWord ? at : words[0].first, to: words[words.length - 1].last + 1, isLines: false };
  }
  const keys = motion === operator ? '_' : motion;
  const target = viMotionTarget(keys, text, at, count);
  if (target === undefined) return null;
  const [from, to] = [Math.min(at, target), Math.max(at, target)];
  if (/^([jk_G]|gg)$/.test(keys)) return { from: startOfLine(text, from), to: endOfLine(text, to), isLines: true };
  const includesTarget = /^[eE$ft]/.test(keys);
  return { from, to: Math.min(to + Number(includesTarget), endOfLine(text, at)), isLines: false };
}
