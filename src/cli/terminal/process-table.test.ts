import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import type { ProcessStatusRow } from '../../operations/control/index.ts';
import { TerminalOutput } from './output.ts';
import { formatProcessTable } from './process-table.ts';

const since = '2030-01-01T00:00:00.000Z';
const wallMs = Date.parse(since) + 5_000;
const plain: ProcessStatusRow = {
  role: 'service',
  service: 'a',
  instance: 'a-1',
  pid: 7,
  port: 80,
  zone: null,
  weight: null,
  state: 'ready',
  restarts: 0,
  since,
  problem: null,
};

function table(rows: readonly ProcessStatusRow[], detailed = true): string[] {
  return formatProcessTable(new TerminalOutput(new PassThrough(), { colour: false }), rows, {
    detailed,
    wallMs,
  });
}

it('omits the zone and weight columns when the topology sets neither', () => {
  expect(table([plain])).toEqual([
    'service  instance  pid  port  state  restarts  since',
    'a        a-1         7    80  ready         0    5 s',
  ]);
});

it('shows the zone or weight column when any instance sets it', () => {
  expect(table([plain, { ...plain, zone: 'cellar' }])).toEqual([
    'service  instance  pid  port  zone    state  restarts  since',
    'a        a-1         7    80  -       ready         0    5 s',
    'a        a-1         7    80  cellar  ready         0    5 s',
  ]);
  expect(table([plain, { ...plain, weight: 0 }])).toEqual([
    'service  instance  pid  port  weight  state  restarts  since',
    'a        a-1         7    80       -  ready         0    5 s',
    'a        a-1         7    80       0  ready         0    5 s',
  ]);
});

it('omits the detail columns from the table of `up`', () => {
  expect(table([{ ...plain, zone: 'cellar', weight: 2 }], false)).toEqual([
    'service  instance  pid  port  state',
    'a        a-1         7    80  ready',
  ]);
});

it('wraps the problem column on a narrow terminal', () => {
  const terminal = Object.assign(new PassThrough(), { isTTY: true, columns: 80 });
  const output = new TerminalOutput(terminal, { colour: false });
  const problem = 'exited with code 1, 3 times: no disk for toystore-catalog-1';
  const row = { ...plain, service: 'toystore-catalog', instance: 'toystore-catalog-1', problem };
  const lines = formatProcessTable(output, [row], { detailed: true, wallMs });
  expect(lines.map((line) => output.beside('', line)).join('')).toBe(
    'instance            pid  port  state  restarts  since  problem\n' +
      'toystore-catalog-1    7    80  ready         0    5 s  exited with code 1, 3\n' +
      '                                                       times: no disk for\n' +
      '                                                       toystore-catalog-1\n',
  );
});
