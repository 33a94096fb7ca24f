// Renders a lesson's Markdown. The file may be a stranger's, so its text never becomes markup: the few HTML tags that
// are understood are rebuilt without their attributes, and all others stay text.
import { el } from './dom.js';

// Each part has a maximum length, which bounds the cost of a mark that is never closed.
const markdownSpanPattern = new RegExp([
  /\\(?<escaped>[!-/:-@[-`{-~])/,
  /(?<ticks>`{1,4})(?!`)(?<code>.{1,500}?)\k<ticks>(?!`)/,
  new RegExp(/(?<isPicture>!?)\[(?<label>(?:[^[\]]|\[[^[\]]{0,200}\]){0,300})\]/.source
    + /\((?<target>(?:[^()"]|\([^()\s]{0,99}\)){1,999})(?:"[^"]{0,99}")?\)/.source),
  /<(?<address>https?:\/\/[^\s<>]{1,999})>/,
  /(?<lineBreak><br ?\/?>)/,
  /(?<comment><!-{2}.{0,999}?-->)/,
  /<(?<tag>kbd|b|strong|i|em|code)>(?<tagged>[^<]{1,500})<\/\k<tag>>/,
  /\*\*(?<strong>\S.{0,500}?)\*\*(?!\*)/,
  /\*(?<starred>[^\s*][^*]{0,500})(?<!\s)\*/,
  /(?<!\w)_(?<underscored>[^\s_][^_]{0,500})_(?!\w)/,
].map(part => part.source).join('|'), 'gi');
const markdownItemPattern = /^ {0,3}(?:[-*+]|(\d{1,9})[.)]) +/;
const markdownParagraphEnd = /^\s*$|^(#{1,6} |```|>|\||[-*+] |1[.)] |<\/?details)/i;
const markdownDetailsTag = /(`[^`]*`)|<(\/?)details\b[^<>]*>/gi;
const markdownMaximumDepth = 8;

// Returns the anchor of a heading, as GitHub makes it.
export function headingAnchor(title) {
  return title.trim().toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-');
}

// Wraps each word of a command, so that a line breaks only at blanks and never inside a flag.
export function unbrokenWords(text) {
  return text.split(/(\s+)/).map(part => (part.trim() ? el('span', { class: 'lesson-word' }, part) : part));
}

export class MarkdownRenderer {
  #host;

  // `host` makes the elements that have state: link(target, children), picture(target, description) and
  // fold({ summary, children, isOpen }).
  constructor(host) {
    this.#host = host;
  }

  text(markdown) {
    return this.blocks(markdown.split('\n'));
  }

  // `lines` may also hold finished elements, such as a block of commands inside <details>.
  blocks(lines, depth = 0) {
    if (depth > markdownMaximumDepth) return lines;
    const remaining = lines.toReversed();
    const blocks = [];
    while (remaining.length > 0) {
      const block = this.#readBlock(remaining, depth + 1);
      if (block) blocks.push(block);
    }
    return blocks;
  }

  spans(text) {
    const spans = [];
    let end = 0;
    for (const match of text.matchAll(markdownSpanPattern)) {
      spans.push(text.slice(end, match.index), this.#span(match.groups));
      end = match.index + match[0].length;
    }
    return [...spans, text.slice(end)];
  }

  #span(groups) {
    const { escaped, code, label, target, address, tag, strong } = groups;
    if (escaped) return escaped;
    if (code) return el('code', {}, unbrokenWords(code.trim()));
    if (groups.isPicture) return this.#host.picture(target.trim(), label);
    if (target) return this.#host.link(target.trim(), label ? this.spans(label) : target);
    if (address) return this.#host.link(address, address);
    if (groups.lineBreak) return el('br');
    if (groups.comment) return null;
    if (tag) return el(tag, {}, groups.tagged);
    return el(strong ? 'strong' : 'em', {}, this.spans(strong ?? groups.starred ?? groups.underscored));
  }

  // Removes one block from `remaining`, whose last entry is the next line.
  #readBlock(remaining, depth) {
    const line = remaining.pop();
    if (line instanceof Node) return line;
    if (!line.trim()) return null;
    const linesWhile = belongs => [line, ...popLinesWhile(remaining, belongs)];
    const heading = line.match(/^(#{1,6}) (.*)/);
    if (heading) {
      // The page itself has the heading of level 1.
      const tag = `h${Math.min(Math.max(heading[1].length, 2), 6)}`;
      const attributes = { class: heading[1] === '#' && 'lesson-title', 'data-anchor': headingAnchor(heading[2]) };
      return el(tag, attributes, this.spans(heading[2]));
    }
    const fence = line.match(/^ {0,3}(`{3,}|~{3,})/)?.[1];
    if (fence) {
      const code = popLinesWhile(remaining, next => !next.trim().startsWith(fence));
      if (typeof remaining.at(-1) === 'string') remaining.pop();
      return markdownCode(code);
    }
    if (line.startsWith('    ')) return markdownCode(linesWhile(next => next.startsWith('    ')).map(code => code.slice(4)));
    if (/^\s*<details\b[^<>]*>/i.test(line)) return this.#readDetails(line, remaining, depth);
    if (/^\s*<!-{2}/.test(line) && !line.includes('-->')) {
      popLinesWhile(remaining, next => !next.includes('-->'));
      if (typeof remaining.at(-1) === 'string') remaining.push(remaining.pop().replace(/^.*?-->/, ''));
      return null;
    }
    if (/^[-*_]{3,}$/.test(line)) return el('hr');
    if (line.startsWith('>')) {
      const quoted = linesWhile(next => next.startsWith('>')).map(next => next.replace(/^> ?/, ''));
      return el('blockquote', {}, this.blocks(quoted, depth));
    }
    if (line.includes('|') && /^[|: ]*-[-|: ]*$/.test(remaining.at(-1))) {
      return this.#table(linesWhile(next => next.includes('|')));
    }
    if (markdownItemPattern.test(line)) return this.#readList(line, remaining, depth);
    return el('p', {}, this.spans(linesWhile(next => !markdownParagraphEnd.test(next)).join(' ')));
  }

  #readList(firstLine, remaining, depth) {
    let item = markdownItemPattern.exec(firstLine);
    const start = item[1];
    const list = el(start ? 'ol' : 'ul', { start });
    remaining.push(firstLine);
    while (item && Boolean(item[1]) === Boolean(start)) {
      const first = remaining.pop().slice(item[0].length);
      const indent = new RegExp(`^ {1,${item[0].length}}`);
      const rest = popLinesWhile(remaining, next => !next || next.startsWith('  ')).map(next => next.replace(indent, ''));
      list.append(el('li', {}, this.blocks([first, ...rest], depth)));
      item = markdownItemPattern.exec(remaining.at(-1));
    }
    return list;
  }

  #readDetails(firstLine, remaining, depth) {
    const tagEnd = firstLine.indexOf('>') + 1;
    remaining.push(firstLine.slice(tagEnd));
    const inside = popUntilDetailsEnd(remaining).toReversed();
    const opening = popLinesWhile(inside, () => true).join('\n');
    const summary = opening.match(/^\s*<summary\b[^<>]*>(.{0,999}?)<\/summary>/is);
    const lines = [...opening.slice(summary?.[0].length).split('\n'), ...inside.toReversed()];
    return this.#host.fold({
      summary: summary ? this.spans(summary[1].trim()) : undefined,
      children: this.blocks(lines, depth),
      isOpen: /\sopen\b/i.test(firstLine.slice(0, tagEnd)),
    });
  }

  #table([head, , ...body]) {
    const row = (line, tag) => el('tr', {}, line.trim().replace(/^\||\|$/g, '').split(/(?<!\\)\|/)
      .map(cell => el(cell.trim() ? tag : 'td', {}, this.spans(cell.trim().replaceAll('\\|', '|')))));
    return el('div', { class: 'lesson-table', tabindex: 0 },
      el('table', {}, el('thead', {}, row(head, 'th')), el('tbody', {}, body.map(line => row(line, 'td')))));
  }
}

function markdownCode(lines) {
  return el('pre', { tabindex: 0 }, lines.join('\n'));
}

function popLinesWhile(remaining, belongs) {
  const lines = [];
  while (typeof remaining.at(-1) === 'string' && belongs(remaining.at(-1))) lines.push(remaining.pop());
  return lines;
}

// Removes and returns the lines up to the tag that closes an open <details>.
function popUntilDetailsEnd(remaining) {
  const lines = [];
  let openCount = 1;
  while (remaining.length > 0) {
    const line = remaining.pop();
    for (const match of line instanceof Node ? [] : line.matchAll(markdownDetailsTag)) {
      const [tag, code, slash] = match;
      if (!code) openCount += slash ? -1 : 1;
      if (openCount > 0) continue;
      remaining.push(line.slice(match.index + tag.length));
      return [...lines, line.slice(0, match.index)];
    }
    lines.push(line);
  }
  return lines;
}
