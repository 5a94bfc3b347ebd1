import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';

const root = path.resolve(import.meta.dirname, '../..');

it('starts the systems from bundles, and restarts a process from its sources', async () => {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'holdfast-start-'));
  const config = path.join(folder, 'holdfast.config.mjs');
  fs.writeFileSync(
    config,
    `import echo from '${new URL('../../systems/echo/system.ts', import.meta.url)}';
    export default {
      systems: [echo],
      services: { 'echo-a': { port: 0, instances: 1 }, 'echo-b': { port: 0 } },
      registry: { port: 0 }, gateway: { port: 0 }, collector: { port: 0 }, console: { port: 0 },
    };`,
  );
  const flags = ['--config', config, '--data', path.join(folder, 'data')];
  const up = spawn(process.execPath, [path.join(root, 'tools/start/main.ts'), ...flags, 'up']);
  const exited = once(up, 'exit');
  onTestFinished(async () => {
    up.kill();
    await exited;
    fs.rmSync(folder, { recursive: true, force: true });
  });
  let output = '';
  for (const stream of [up.stdout, up.stderr])
    stream.on('data', (text) => {
      output += text;
    });
  await Promise.race([
    exited,
    expect.poll(() => output, { timeout: 100_000 }).toMatch(/All \d+ are ready/),
  ]);
  expect(output).toContain('All 6 are ready');
  const holdfast = async (...words) =>
    (await promisify(execFile)(process.execPath, [path.join(root, 'src/cli/bin.mjs'), ...flags, ...words]))
      .stdout;
  const processes = async () => JSON.parse(await holdfast('ps', '--json'));
  const unbundled = async () =>
    (await processes())
      .filter(({ pid }) => !fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('/bundles/'))
      .map(({ service }) => service);
  expect(await unbundled()).toEqual([]);
  const { port } = (await processes()).find(({ service }) => service === 'echo-b');
  await expect
    .poll(async () => (await fetch(`http://127.0.0.1:${port}/call-echo?msg=hello`)).text())
    .toContain('"echo":"hello"');
  await holdfast('restart', 'echo-a');
  expect(await unbundled()).toEqual(['echo-a']);
}, 150_000);
