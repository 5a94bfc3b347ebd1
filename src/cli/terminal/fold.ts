import { stripVTControlCharacters } from 'node:util';
import { limits } from '../limits.ts';

/** Commands and JSON are not wrapped, so that they can be copied. */
const words = /(?:npx|pnpm) holdfast \S+|\S+/g;
const json = /^[[{"]/;

/**
 * Wraps a line at word boundaries. Continuation lines align with the last column, which follows two spaces,
 * or with the start of the line if that leaves too little width. A longer word is not split, since it may be
 * a URL.
 */
export function wrapLine(line: string, columns: number): readonly string[] {
  const plain = stripVTControlCharacters(line);
  if (plain.length <= columns || json.test(plain)) return [line];
  const start = plain.search(/\S|$/);
  const last = /^.* {2}(?=\S)/.exec(plain)?.[0].length ?? start;
  const indent = last > start && columns - last < limits.lastColumnMin ? start + 2 : last;
  const lines: string[] = [];
  let current = '';
  let end = 0;
  for (const { 0: word, index } of line.matchAll(words)) {
    const blanks = line.slice(end, index);
    end = index + word.length;
    if (current.trim() !== '' && visibleWidthOf(current + blanks + word) > columns) {
      lines.push(current);
      current = ' '.repeat(indent) + word;
    } else {
      current += blanks + word;
    }
  }
  return [...lines, current];
}

/** Returns the visible width, without colour codes. */
export function visibleWidthOf(text: string): number {
  return stripVTControlCharacters(text).length;
}
