// A lab's prose as elements. The file may be a stranger's: HTML in it stays text, a link leads only to http or https,
// and of a picture there is the description.
import { el } from './dom.js';

// Each part has a greatest length, so that marks which are never closed cost no more than that.
const PROSE_SPAN = new RegExp([
  /\\(?<escaped>[!-/:-@[-`{-~])/,
  /(?<ticks>`{1,4})(?!`)(?<code>.{1,500}?)\k<ticks>(?!`)/,
  /(?<picture>!?)\[(?<label>[^[\]]{0,300})\]\((?<target>(?:[^()\s]|\([^()\s]{0,99}\)){1,999})(?: "[^"]{0,99}")?\)/,
  /<(?<address>https?:\/\/[^\s<>]{1,999})>/,
  /\*\*(?<strong>\S.{0,500}?)\*\*(?!\*)/,
  /\*(?<stressed>[^\s*][^*]{0,500})(?<!\s)\*/,
  /(?<!\w)_(?<underlined>[^\s_][^_]{0,500})_(?!\w)/,
].map((part) => part.source).join('|'), 'g');
const PROSE_ITEM = /^ {0,3}(?:[-*+]|(\d{1,9})[.)]) +/;
const PROSE_BREAK = /^\s*$|^(#{1,6} |```|>|\||[-*+] |1[.)] )/;
const PROSE_DEPTH = 8;

export function proseSpans(text) {
  const spans = document.createDocumentFragment();
  let end = 0;
  for (const match of text.matchAll(PROSE_SPAN)) {
    spans.append(text.slice(end, match.index), proseSpan(match.groups));
    end = match.index + match[0].length;
  }
  spans.append(text.slice(end));
  return spans;
}

function proseSpan({ escaped, code, picture, label, target, address, strong, stressed, underlined }) {
  if (escaped) return escaped;
  if (code) return el('code', {}, code.trim());
  if (strong) return el('strong', {}, proseSpans(strong));
  if (stressed ?? underlined) return el('em', {}, proseSpans(stressed ?? underlined));
  const href = target ?? address;
  if (picture || !/^https?:\/\//i.test(href)) return proseSpans(label);
  return el('a', { href, target: '_blank', rel: 'noopener noreferrer' }, label ? proseSpans(label) : href);
}

export function proseBlocks(lines, depth = 0) {
  const blocks = document.createDocumentFragment();
  let at = 0;
  const take = (belongs) => {
    const first = at++;
    while (at < lines.length && belongs(lines[at])) at++;
    return lines.slice(first, at);
  };
  const inner = (some) => (depth < PROSE_DEPTH ? proseBlocks(some, depth + 1) : some.join(' '));
  while (at < lines.length) {
    const line = lines[at];
    const [heading, fence, item] = [/^#{1,6} /, /^`{3,}/, PROSE_ITEM].map((start) => line.match(start));
    if (!line.trim()) {
      at++;
    } else if (heading) {
      // One level down: the page has the first.
      blocks.append(el(`h${Math.min(heading[0].length, 6)}`, {}, proseSpans(lines[at++].slice(heading[0].length))));
    } else if (fence) {
      blocks.append(el('pre', {}, take((next) => !next.startsWith(fence[0])).slice(1).join('\n')));
      at++;
    } else if (line.startsWith('    ')) {
      blocks.append(el('pre', {}, take((next) => next.startsWith('    ')).map((code) => code.slice(4)).join('\n')));
    } else if (/^[-*_]{3,}$/.test(line)) {
      blocks.append(el('hr', {}));
      at++;
    } else if (line.startsWith('>')) {
      const quoted = take((next) => next.startsWith('>')).map((next) => next.replace(/^> ?/, ''));
      blocks.append(el('blockquote', {}, inner(quoted)));
    } else if (line.includes('|') && /^[|: ]*-[-|: ]*$/.test(lines[at + 1] ?? '')) {
      blocks.append(proseTable(take((next) => next.includes('|'))));
    } else if (item) {
      const [kind, indent] = [item[1] ? 'ol' : 'ul', new RegExp(`^ {1,${item[0].length}}`)];
      if (blocks.lastChild?.localName !== kind) blocks.append(el(kind, { start: item[1] ?? null }));
      const rest = take((next) => !next || next.startsWith('  ')).slice(1).map((next) => next.replace(indent, ''));
      blocks.lastChild.append(el('li', {}, inner([line.slice(item[0].length), ...rest])));
    } else {
      blocks.append(el('p', {}, proseSpans(take((next) => !PROSE_BREAK.test(next)).join(' '))));
    }
  }
  return blocks;
}

function proseTable([head, , ...body]) {
  const table = el('table', {});
  for (const [index, line] of [head, ...body].entries()) {
    const row = table.insertRow();
    for (const cell of line.trim().replace(/^\||\|$/g, '').split(/(?<!\\)\|/)) {
      row.append(el(index === 0 && cell.trim() ? 'th' : 'td', {}, proseSpans(cell.trim().replaceAll('\\|', '|'))));
    }
  }
  return table;
}
