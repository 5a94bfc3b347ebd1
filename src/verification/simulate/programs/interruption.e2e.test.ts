import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { harDocumentOf, harEntry } from './testing/har.ts';
import { temporaryProject } from './testing/project.ts';

const holdfast = join(import.meta.dirname, '../../../cli/bin.mjs');
const timeout = 120_000;

it('ends a migration at SIGTERM, and reports the run as incomplete', { timeout }, async () => {
  const cwd = temporaryProject({
    'main.js': '',
    'endless.js': "require('fs').writeFileSync('started', ''); setInterval(() => {}, 1000);",
    'use.har': harDocumentOf(harEntry('POST /orders')),
  });
  const flags = ['--program', 'main.js', '--migrate', 'node endless.js', '--requests', 'use.har', '--json'];
  const command = spawn(process.execPath, [holdfast, 'simulate', ...flags], { cwd });
  onTestFinished(() => void command.kill());
  await vi.waitUntil(() => existsSync(join(cwd, 'started')), timeout);

  command.kill('SIGTERM');
  const [report, [code]] = await Promise.all([json(command.stdout), once(command, 'exit')]);
  expect(report).toMatchObject({ result: 'incomplete', untested: [{ cause: 'The run was interrupted.' }] });
  expect(code).toBe(130);
});
