// The image of a user's project, from the packed package and the Dockerfile that `init` writes; and the
// default command of the repository's image. Needs podman.

import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePort, holdfastBin, nodeOutput } from '../../application/service/testing/index.ts';
import { Podman, repositoryRoot, runProgram } from './testing/podman.ts';
import { longPollOptions } from './testing/visit.ts';

const podman = new Podman();
const confined = ['--network=host', '--read-only', '--cap-drop=ALL'];
const get = async (url: string) => (await fetch(url)).json();

async function start(...args: string[]): Promise<string> {
  const id = await podman.run('run', '-d', ...confined, ...args);
  onTestFinished(async () => void (await podman.run('rm', '-fv', '-t', '0', id)), 60_000);
  return id;
}

it('runs a service of a new project, and stops it on SIGTERM', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-project-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }), 300_000);
  // Packing rewrites package.json for a moment, so it is done in a copy.
  const [copy, project] = [join(folder, 'copy'), join(folder, 'shop')];
  await runProgram('cp', ['-a', repositoryRoot, copy]);
  await nodeOutput([holdfastBin, 'init', project]);
  await runProgram('npm', ['pack', '--pack-destination', project], { cwd: copy });
  const tarball = readdirSync(project).find((name) => name.endsWith('.tgz'));
  await runProgram('npm', ['install', `./${tarball}`], { cwd: project });
  for (const target of ['compose', 'kubernetes']) {
    await runProgram(join(project, 'node_modules/.bin/holdfast'), ['render', target], { cwd: project });
  }
  await runProgram('docker-compose', ['--profile=elk', 'config'], { cwd: project });
  await runProgram('chmod', ['755', folder]);
  await podman.build(project, 'localhost/shop:dev');

  const port = await freePort();
  const variables = [`PORT=${port}`, 'HOST=127.0.0.1', 'DATA_DIR=/data', 'HOLDFAST_REGISTRY=none'];
  const flags = ['-v=/data', ...variables.map((each) => `-e=${each}`)];
  const id = await start(...flags, 'localhost/shop:dev', 'holdfast', 'run', 'payments');
  await expect
    .poll(() => get(`http://127.0.0.1:${port}/ready`), longPollOptions)
    .toEqual({ status: 'ready' });
  const facts = await podman.run('exec', id, 'bash', '-c', 'set -- /compiled/*/*; echo $UID $#');
  const [user, compiledFiles] = facts.split(' ').map(Number);
  expect(user).toBe(1000);
  expect(compiledFiles).toBeGreaterThan(500);
  await podman.run('stop', id);
  expect(await podman.run('inspect', '--format={{.State.ExitCode}}', id)).toBe('0');
});

it('serves a project from pnpm init over IPv4 and IPv6', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-project-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }), 300_000);
  const [copy, project] = [join(folder, 'copy'), join(folder, 'shop')];
  await runProgram('cp', ['-a', repositoryRoot, copy]);
  mkdirSync(project);
  await runProgram('npm', ['pack', '--pack-destination', project], { cwd: copy });
  await runProgram('npm', ['install', '--prefix', folder, 'pnpm@12']);
  const pnpm = (...args: string[]) =>
    runProgram(join(folder, 'node_modules/.bin/pnpm'), args, { cwd: project });
  const [tarball] = readdirSync(project);
  await pnpm('init');
  await pnpm('add', `./${tarball}`, 'zod');
  await pnpm('holdfast', 'init');
  await runProgram('chmod', ['755', folder]);
  await podman.build(project, 'localhost/shop:dev');

  const port = await freePort();
  await start('-v=/data', `-e=PORT=${port}`, 'localhost/shop:dev');
  for (const host of ['127.0.0.1', '[::1]'])
    await expect
      .poll(() => get(`http://${host}:${port}/ready`), longPollOptions)
      .toEqual({ status: 'ready' });
});

it("runs a kvs replica on port 8090 by default, in the repository's image", async () => {
  await podman.build(repositoryRoot, 'localhost/holdfast:dev');
  const id = await start('-e=HOST=127.26.8.1', 'localhost/holdfast:dev');
  await expect.poll(() => podman.run('healthcheck', 'run', id), longPollOptions).toBe('');
  await fetch('http://127.26.8.1:8090/kvs/greeting', { method: 'PUT', body: '{"value":"hello"}' });
  expect(await get('http://127.26.8.1:8090/kvs/greeting')).toMatchObject({ value: 'hello' });
});

it("serves a new barbershop in the repository's image, and renews its owner's link", async () => {
  await podman.build(repositoryRoot, 'localhost/holdfast:dev');
  const port = await freePort();
  const flags = ['-e=HOST=127.0.0.1', `-e=PORT=${port}`];
  const id = await start(...flags, 'localhost/holdfast:dev', 'holdfast', 'serve', 'barbershop');

  await expect
    .poll(() => get(`http://127.0.0.1:${port}/booking/shop`), longPollOptions)
    .toMatchObject({ mode: 'managed' });
  const page = await fetch(`http://127.0.0.1:${port}/`);
  expect([page.status, new URL(page.url).pathname]).toEqual([200, expect.stringContaining('/barbershop')]);
  expect(await podman.run('healthcheck', 'run', id)).toBe('');
  expect(await podman.run('logs', id)).toContain('/barbershop/link#');
  expect(await podman.run('exec', id, 'holdfast', 'barbershop', 'owner')).toContain('/barbershop/link#');
});
