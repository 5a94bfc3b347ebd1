import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nodeOutput } from '../../foundation/host/testing/index.ts';

const preload = new URL('../preload.mjs', import.meta.url).href;

// V8 marks none of its own collections as forced.
const program = `import { constants, PerformanceObserver } from 'node:perf_hooks';
const forced =
  constants.NODE_PERFORMANCE_GC_FLAGS_ALL_AVAILABLE_GARBAGE | constants.NODE_PERFORMANCE_GC_FLAGS_FORCED;
const keepAlive = setInterval(() => {}, 1000);
const garbage = new WeakRef({});
new PerformanceObserver((list) => {
  if (!list.getEntries().some(({ detail }) => detail.flags & forced)) return;
  console.log(garbage.deref() === undefined ? 'collected' : 'kept');
  clearInterval(keepAlive);
}).observe({ entryTypes: ['gc'] });`;

it('collects the garbage of an idle process, and lets the process end', async () => {
  expect(await nodeOutput(['--input-type=module', '-e', program])).toBe('collected\n');
});

it.each([
  ['the inspector', '*'],
  ['the shared build', join(import.meta.dirname, '../*.mjs')],
])("keeps an idle process running if Node's permission model refuses %s", async (_, readable) => {
  // The timers run at once, and the process counts as idle.
  const idle = `performance.eventLoopUtilization = () => ({ utilization: 0 });
    globalThis.setInterval = (check) => setTimeout(check);
    await import(${JSON.stringify(preload)});
    setTimeout(() => setImmediate(() => console.log('running')));`;
  const flags = ['--permission', `--allow-fs-read=${readable}`, '--input-type=module'];

  expect(await nodeOutput([...flags, '-e', idle], { plain: true })).toBe('running\n');
});
