import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../foundation/ports/index.ts';
import { startTimeoutMs } from '../testing/harness.ts';
import { createTestAppFolder } from './testing/app.ts';

it('stops when the launcher that runs it on a newer Node is killed', {
  timeout: 2 * startTimeoutMs,
}, async () => {
  const folder = createTestAppFolder();
  onTestFinished(() => folder.close());
  const port = await freePort();
  const bin = join(import.meta.dirname, '../bin.mjs');

  // The shell stands in for bin.mjs on Node 20.
  const launcher = spawn(
    'sh',
    ['-c', 'HOLDFAST_LAUNCHER=$$ "$0" "$1" serve & wait', process.execPath, bin],
    {
      cwd: folder.path,
      env: { ...process.env, HOST: '127.0.0.1', PORT: String(port) },
      stdio: ['ignore', 'pipe', 'ignore'],
    },
  );
  const outputEnded = once(launcher.stdout.resume(), 'end');
  const status = () => fetch(`http://127.0.0.1:${port}/ready`).then(({ status }) => status, String);
  await expect.poll(status, { timeout: startTimeoutMs }).toBe(200);

  launcher.kill('SIGKILL');
  await outputEnded;
  expect(await status()).toMatch('fetch failed');
});
