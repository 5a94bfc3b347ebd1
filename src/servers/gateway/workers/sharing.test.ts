import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { RateLimitTable } from '../core/rate-table.ts';

const slowUpdate = `
  const { parentPort, workerData } = require('node:worker_threads');
  const { RateLimitTable } = require(workerData.module);
  new RateLimitTable(workerData.memory).update('client', (value) => {
    parentPort.postMessage('holding the lock');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    return value + 1;
  });`;

it('loses no count of a rate limit when a worker is suspended during its update', async () => {
  const memory = RateLimitTable.memoryFor(8, [1, 2]);
  const module = `${import.meta.dirname}/../core/rate-table.ts`;
  const worker = new Worker(slowUpdate, { eval: true, workerData: { memory, module } });
  const exited = once(worker, 'exit');
  await once(worker, 'message');

  let seen = 0;
  new RateLimitTable(memory).update('client', (value) => {
    seen = value;
    return value + 1;
  });
  await exited;
  expect(seen).toBe(1);
});
