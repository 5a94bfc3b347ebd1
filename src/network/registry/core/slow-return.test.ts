import { expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { LeasesCore } from './leases.ts';
import { ViewCore } from './view.ts';

const instanceOf = (index) => ({
  id: `a-${index}`,
  incarnation: '1',
  host: '127.0.0.1',
  port: 8080,
  state: 'ready',
  weight: 1,
});

/** Restarts the registry of a watcher. Returns how many of `count` instances it lists at each second. */
function listedAfterRestart(count, returnsAtMs) {
  const instances = Array.from({ length: count }, (_, index) => ({
    service: 'a',
    instance: instanceOf(index),
  }));
  const watcher = new ViewCore({ service: 'a', registries: ['first', 'second'] });
  const frame = {
    type: 'snapshot',
    position: { epoch: 'old', revision: count },
    warming: false,
    instances,
  };
  watcher.step({ type: 'start', nowMs: 0 });
  watcher.step({ type: 'frame', attempt: 1, frame, nowMs: 0 });
  watcher.step({ type: 'failed', attempt: 1, why: 'killed', random: 0, nowMs: 0 });

  const registry = new LeasesCore({ epoch: 'new', nowMs: 0 });
  const step = (event) => {
    for (const { frame } of registry.step(event)) {
      if (frame !== undefined) watcher.step({ type: 'frame', attempt: 2, frame, nowMs: event.nowMs });
    }
  };
  step({ type: 'watch', watcher: 1, service: 'a', from: watcher.position, nowMs: 0 });

  const listed = [];
  for (let nowMs = 0; nowMs <= 70_000; nowMs += 1_000) {
    const renewal = { type: 'put', request: 1, leaseMs: limits.leaseMs, sequence: 100 + nowMs, nowMs };
    for (const [index, each] of instances.entries()) {
      if (nowMs >= returnsAtMs(index)) step({ ...renewal, ...each });
    }
    step({ type: 'tick', nowMs });
    listed.push(watcher.view.instances.length);
  }
  return listed;
}

it('a watcher keeps live instances that take 29 s to get through to a restarted registry', () => {
  expect(Math.min(...listedAfterRestart(30, (index) => index * 1_000))).toBe(30);
});

it('a dead instance is dropped without delay when the others return promptly', () => {
  expect(listedAfterRestart(30, (index) => (index === 0 ? Infinity : 2_000)).indexOf(29)).toBe(10);
});

it('warming ends after a minute even if instances keep returning', () => {
  expect(listedAfterRestart(100, (index) => index * 1_000).findIndex((count) => count < 100)).toBe(60);
});
