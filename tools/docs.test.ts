import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { nodeOutput } from '../src/application/service/testing/index.ts';
import { errorCodes } from '../src/foundation/std/index.ts';
import { checkTopology, loadTopology } from '../src/operations/topology/index.ts';

const root = path.resolve(import.meta.dirname, '..');

it('docs/reference/errors.md lists exactly the error codes in the source', () => {
  const text = readFileSync(path.join(root, 'docs/reference/errors.md'), 'utf8');
  const rows = text.split('\n').filter((line) => line.startsWith('| `'));
  const yes = (value: boolean): string => (value ? 'yes' : 'no');
  const expected = Object.entries(errorCodes).map(
    ([code, { grpc, httpStatus, retryable, mayHaveExecuted }]) =>
      `| \`${code}\` | ${grpc} | ${httpStatus} | ${yes(retryable)} | ${yes(mayHaveExecuted)} |`,
  );
  expect(rows).toEqual(expected);
});

it('docs/reference/environment.md has every variable that services read', () => {
  const text = readFileSync(path.join(root, 'docs/reference/environment.md'), 'utf8');
  const source = readFileSync(path.join(root, 'src/application/service/settings/environment.ts'), 'utf8');
  const variables = [...source.matchAll(/read\('([A-Z_]+)'/g)].map(([, name]) => name as string);
  expect(variables.length).toBeGreaterThan(5);
  for (const variable of variables) expect(text).toContain(`\`${variable}\``);
});

/** Returns the keys that a config allows at one path, taken from the validation error for an unknown key. */
const knownKeys = (config: unknown): readonly string[] => {
  const checked = checkTopology(config);
  const problems = checked.ok ? [] : checked.problems;
  const told = problems.flatMap(({ message }) => / Known: (.+)\./.exec(message)?.[1] ?? []);
  expect(told).toHaveLength(1);
  return told[0]?.split(', ') ?? [];
};

const strange = { 'no such key': 1 };
const main = new URL('file:///main.ts');
const system = { name: 'shop', services: {} };
const command = { name: 'count', summary: 'counts', run: () => undefined };

it.each<[string, unknown, string?]>([
  ['The config', { systems: [], ...strange }],
  ['A system', { systems: [{ ...system, ...strange }] }],
  ['A service', { systems: [{ ...system, services: { orders: { main, ...strange } } }] }],
  ['Registry and gateway', { systems: [], gateway: strange }],
  ['A route', { systems: [{ ...system, routes: [{ prefix: '/', service: 'x', ...strange }] }] }, 'gateway'],
  ['A drill', { systems: [{ ...system, drill: { clients: () => undefined, ...strange } }] }],
  ['A command', { systems: [{ ...system, commands: [{ ...command, ...strange }] }] }],
])('the reference lists exactly the known keys: %s', (heading, config, page = 'config') => {
  const text = readFileSync(path.join(root, `docs/reference/${page}.md`), 'utf8');
  const [, section = ''] = text.split(`\n## ${heading}\n`);
  const [table = ''] = section.split('\n## ');
  const told = [...table.matchAll(/^\| `(\w+)` \|/gm)].map(([, key]) => key);
  expect(told.toSorted()).toEqual(knownKeys(config).toSorted());
});

it('the examples in docs/reference/config.md load as a valid topology', async () => {
  const text = readFileSync(path.join(root, 'docs/reference/config.md'), 'utf8');
  const examples = [...text.matchAll(/```ts\n\/\/ (\S+)\n(.+?)```/gs)];
  expect(examples).toHaveLength(2);
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-docs-'));
  const topology = pathToFileURL(path.join(root, 'src/operations/topology/index.ts')).href;
  try {
    for (const [, file = '', source = ''] of examples) {
      mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      writeFileSync(path.join(folder, file), source.replace(/'holdfast(\/topology)?'/, `'${topology}'`));
    }
    for (const service of ['orders', 'prices']) {
      mkdirSync(path.join(folder, 'systems/shop', service));
      writeFileSync(path.join(folder, 'systems/shop', service, 'main.ts'), '');
    }
    const loaded = await loadTopology(path.join(folder, 'holdfast.config.ts'));
    expect(loaded.ok ? [] : loaded.lines).toEqual([]);
    const processes = loaded.ok ? loaded.topology.processes : [];
    expect(processes.map(({ instance, port, zone }) => [instance, port, zone])).toEqual([
      ['registry', 8510, undefined],
      ['orders-1', 8090, 'x'],
      ['orders-2', 8092, 'y'],
      ['prices-1', 8091, undefined],
      ['gateway', 8610, 'x'],
      ['collector', 4318, undefined],
      ['console', 8600, undefined],
    ]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it('docs/internals/simulator.md shows what its example prints', async () => {
  const guide = readFileSync(path.join(root, 'docs/internals/simulator.md'), 'utf8');
  const [, code = '', output] = /```ts\n(.*?)```.*?```text\n(.*?)```/s.exec(guide) ?? [];
  const args = ['--input-type=module-typescript', '--eval', code];
  expect(await nodeOutput(args, { cwd: root, env: {}, plain: true })).toBe(output);
});
