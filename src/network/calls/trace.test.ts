import { expect, it } from 'vitest';
import type { Random } from '../../foundation/host/index.ts';
import { NewTrace } from './trace.ts';

const random: Random = {
  u32: () => 0,
  fraction: () => 0,
  bytes: (count) => new Uint8Array(count).fill(0xab),
};

it('a new trace has stable ids, and its trace id ends with the sampling value', () => {
  const trace = new NewTrace(random, 0x00_1f_a0_07, true);
  const { traceId, spanId } = trace;
  expect(traceId).toBe(`${'ab'.repeat(12)}001fa007`);
  expect(spanId).toBe('ab'.repeat(8));
  expect(trace).toMatchObject({ traceId, spanId, sampled: true });
  expect(new NewTrace(random, 2 ** 32 - 1, true).traceId).toMatch(/ffffffff$/);
});
