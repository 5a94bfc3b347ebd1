import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { LogReader } from './log-reader.ts';

const numbers = (from, to) => Array.from({ length: to - from }, (_, index) => from + index);
const textOf = (from, to) => `${numbers(from, to).join(` ${'.'.repeat(200)}\n`)}\n`;

it.each([10, 8_000, 15_000, 30_000])('the last %d lines of a rotated log have no gap', (count) => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-logs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.log.1'), textOf(0, 10_000));
  writeFileSync(join(folder, 'a.log'), textOf(10_000, 20_000));

  const lines = new LogReader('a', join(folder, 'a.log')).tail(count);

  const expected = numbers(Math.max(0, 20_000 - count), 20_000);
  expect(lines.map(({ text }) => Number.parseInt(text, 10))).toEqual(expected);
});
