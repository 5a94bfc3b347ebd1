import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { holdfastBin, spawnNode } from '../../../foundation/host/testing/index.ts';
import { harDocumentOf, harEntry } from './testing/har.ts';
import { temporaryProject } from './testing/project.ts';

const timeout = 120_000;

const server = "require('http').createServer((_, response) => response.end()).listen(process.env.PORT)";

/** Takes minutes of real time, and little virtual time. */
const slowWork = `for (let count = 0; count < 10_000; count++) {
  require('crypto').pbkdf2Sync(String(count), 'salt', 100_000, 32, 'sha256');
  await new Promise((resolve) => setTimeout(resolve, 1));
}`;

function simulate(files, ...args) {
  const cwd = temporaryProject({
    'main.js': server,
    'endless.js': "require('fs').writeFileSync('started', ''); setInterval(() => {}, 1000);",
    'calm.mjs': 'export default { faults: [] };',
    'use.har': harDocumentOf(harEntry('POST /orders')),
    ...files,
  });
  const flags = ['--program', 'main.js', '--requests', 'use.har', '--json'];
  const command = spawnNode([holdfastBin, 'simulate', ...args, ...flags], { cwd });
  onTestFinished(() => void command.kill());
  return { cwd, command, ended: Promise.all([json(command.stdout), once(command, 'exit')]) };
}

it('ends a migration at SIGTERM, and reports the run as incomplete', async () => {
  const { cwd, command, ended } = simulate({}, '--migrate', 'node endless.js');
  await vi.waitUntil(() => existsSync(join(cwd, 'started')), timeout);

  command.kill('SIGTERM');
  const [report, [code]] = await ended;
  expect(report).toMatchObject({ result: 'incomplete', untested: [{ cause: 'The run was interrupted.' }] });
  expect(code).toBe(130);
});

it.each([
  ['a migration', {}, ['--migrate', 'node endless.js']],
  ['a start', { 'main.js': `(async () => { ${slowWork} ${server} })();` }, []],
  [
    'a seed',
    { 'main.js': `${server}.on('request', async () => { ${slowWork} });` },
    ['calm.mjs', '--no-explore'],
  ],
])('ends %s that outlasts --budget, and reports the run as incomplete', async (_, files, args) => {
  const [report, [code]] = await simulate(files, ...args, '--budget', '1', '--strict').ended;
  expect(report).toMatchObject({ result: 'incomplete', untested: [{ remedy: 'Raise --budget.' }] });
  expect(code).toBe(1);
});
