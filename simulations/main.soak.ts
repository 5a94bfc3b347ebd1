import { fileURLToPath } from 'node:url';
import { expect, inject, it } from 'vitest';
import { runNodeSync } from '../src/application/service/testing/index.ts';

const main = fileURLToPath(new URL('./main.ts', import.meta.url));

it('passes every scenario and finds every planted bug', { timeout: 7_200_000 }, () => {
  const size = inject('isFull') ? [] : ['--seeds=300'];
  const { status } = runNodeSync([main, '--keep-going', ...size], { plain: true, stdio: 'inherit' });
  expect(status).toBe(0);
});
