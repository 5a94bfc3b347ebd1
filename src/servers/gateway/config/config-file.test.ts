import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { WatchedGatewayConfigFile } from './config-file.ts';
import { limits } from './limits.ts';

let folder: string;
let file: string;
let opened: WatchedGatewayConfigFile | undefined;
/** The reported changes, in order: the services of each new config, or the reason it was rejected. */
let told: string[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-gateway-'));
  file = join(folder, 'gateway.json');
  told = [];
});
afterEach(() => {
  opened?.close();
  rmSync(folder, { recursive: true });
});

const leadingTo = (service: string): string => `[{"prefix":"/a","service":"${service}"}]`;

async function open(clock = nodeHost({ faultsAllowed: false }).clock): Promise<void> {
  opened = await WatchedGatewayConfigFile.open(file);
  opened.watch({
    clock,
    changed: ({ routes }) => told.push(routes.map(({ service }) => service).join()),
    refused: (why) => told.push(why.replaceAll(`${folder}/`, '')),
  });
  expect(opened.config.routes).toHaveLength(1);
}

const untilTold = (...expected: string[]) => expect.poll(() => told).toEqual(expected);

it('reloads the config when the file is rewritten or replaced by a rename', async () => {
  writeFileSync(file, leadingTo('one'));
  await open();
  writeFileSync(file, leadingTo('two'));
  await untilTold('two');
  writeFileSync(`${file}.new`, leadingTo('three'));
  renameSync(`${file}.new`, file);
  await untilTold('two', 'three');
});

it('reports an invalid or missing config file once, then loads the next valid one', async () => {
  writeFileSync(file, leadingTo('one'));
  await open();
  writeFileSync(file, '[{"prefix":"/a"}]');
  const why = 'gateway.json:1:2 [0].service: is missing: it must be a text';
  await untilTold(why);
  writeFileSync(join(folder, 'other'), 'a sign of change, but not of this file');
  rmSync(file);
  const gone = expect.stringMatching(/^gateway.json cannot be read: ENOENT/);
  await untilTold(why, gone);
  writeFileSync(file, leadingTo('two'));
  await untilTold(why, gone, 'two');
});

it('shows the active and the rejected config until the file is valid again', async () => {
  writeFileSync(file, leadingTo('one'));
  await open();
  expect(opened?.state).toEqual({ file, inForce: leadingTo('one'), sinceMs: null, refused: null });
  writeFileSync(file, '[{"prefix":"/a"}]');
  await expect.poll(() => opened?.state.refused).not.toBeNull();
  expect(opened?.state).toMatchObject({
    inForce: leadingTo('one'),
    refused: { text: '[{"prefix":"/a"}]', why: expect.stringContaining('gateway.json:1:2 [0].service') },
  });
  writeFileSync(file, leadingTo('two'));
  await untilTold(expect.any(String), 'two');
  expect(opened?.state).toMatchObject({ inForce: leadingTo('two'), refused: null });
  expect(opened?.state.sinceMs).toBeGreaterThan(0);
});

it('reports no error for a half-written config file', async () => {
  writeFileSync(file, leadingTo('one'));
  let timer: { readonly delayMs: number; readonly fire: () => void } | undefined;
  await open({
    ...nodeHost({ faultsAllowed: false }).clock,
    wallMs: () => 0,
    setTimer: (delayMs, fire) => {
      timer = { delayMs, fire };
      return { cancel: () => {} };
    },
  });
  writeFileSync(file, leadingTo('two').slice(0, 20));
  // Waits until the watcher has read the partial file and scheduled a second read.
  await expect.poll(() => timer?.delayMs !== limits.secondLookMs && timer?.fire()).toBe(false);
  writeFileSync(file, leadingTo('two'));
  await expect.poll(() => told.length > 0 || timer?.fire()).toBe(true);
  expect(told).toEqual(['two']);
});

it('fails to open a missing or invalid config file', async () => {
  await expect(open()).rejects.toMatchObject({ code: 'invalid_argument' });
  writeFileSync(file, '{}');
  await expect(open()).rejects.toThrow(/gateway.json:1:1 routes: must be a list of routes, not undefined/);
});
