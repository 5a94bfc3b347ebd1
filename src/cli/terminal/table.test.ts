import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { TerminalOutput } from './output.ts';
import { formatTableLines, type TableColumn } from './table.ts';

const rows = [
  { service: 'echo-a', pid: 7, note: '' },
  { service: 'b', pid: 12345, note: 'a long note' },
];
const columns: TableColumn<(typeof rows)[number]>[] = [
  { title: 'service', value: (row) => row.service },
  { title: 'pid', value: (row) => row.pid, right: true },
  { title: 'note', value: (row) => row.note, paint: () => 'red' },
];

it('aligns columns without trailing whitespace', () => {
  const output = new TerminalOutput(new PassThrough(), { colour: false });
  expect(formatTableLines(output, columns, rows)).toEqual([
    'service    pid  note',
    'echo-a       7',
    'b        12345  a long note',
  ]);
});

it('colours the text of a cell, but not its padding', () => {
  const output = new TerminalOutput(new PassThrough(), { colour: true });
  expect(formatTableLines(output, columns, rows)[2]).toBe('b        12345  \x1b[31ma long note\x1b[39m');
});
