import { expect, it, onTestFinished } from 'vitest';
import { holdfastBin, TestProcess } from '../../foundation/host/testing/index.ts';
import { freePort } from '../../foundation/ports/index.ts';
import { createTestAppFolder } from './testing/app.ts';

it('stops when the launcher that runs it on a newer Node is killed', async () => {
  const folder = createTestAppFolder();
  onTestFinished(() => folder.close());
  const port = await freePort();

  // The shell stands in for bin.mjs on Node 20.
  const launcher = new TestProcess([holdfastBin, 'serve'], {
    prefix: ['sh', '-c', 'HOLDFAST_LAUNCHER=$$ "$0" "$@" & wait'],
    cwd: folder.path,
    env: { HOST: '127.0.0.1', PORT: String(port) },
  });
  const status = () => fetch(`http://127.0.0.1:${port}/ready`).then(({ status }) => status, String);
  await expect.poll(status).toBe(200);

  await launcher.kill();
  // The output ends only when `serve` has exited too.
  await launcher.exit;
  expect(await status()).toMatch('fetch failed');
});
