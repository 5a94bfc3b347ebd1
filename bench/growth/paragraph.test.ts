import { expect, it } from 'vitest';
import { wrapParagraph } from './paragraph.ts';

const text = Array.from({ length: 60 }, (_, index) => `word${index}`).join('\n   ');

it('wraps a paragraph into full lines without losing words', () => {
  const lines = wrapParagraph(text);
  expect(lines.join(' ').split(' ')).toEqual(text.split(/\s+/));
  for (const line of lines.slice(0, -1)) expect(line.length).toBeGreaterThan(98);
  for (const line of lines) expect(line.length).toBeLessThanOrEqual(106);
});

it('indents the continuation lines of a bullet item', () => {
  const lines = wrapParagraph(text, '-');
  expect(lines[0]).toMatch(/^- word0 /);
  for (const line of lines.slice(1)) expect(line).toMatch(/^ {2}word/);
  for (const line of lines) expect(line.length).toBeLessThanOrEqual(106);
});
