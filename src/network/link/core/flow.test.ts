import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { StreamFlowControl } from './flow.ts';

const seed = Number(process.env.SEED ?? 1);

describe('StreamFlowControl', () => {
  it('delivers all bytes in order without exceeding the window', () => {
    const prng = new Prng(seed);
    for (let round = 0; round < 200; round++) {
      const windowBytes = 1 + prng.below(100);
      const writer = new StreamFlowControl(windowBytes, 50);
      const reader = new StreamFlowControl(50, windowBytes);
      const total = prng.below(2000);
      const arrived: number[] = [];
      let written = 0;
      for (let steps = 0; arrived.length < total || reader.unconsumedBytes > 0; steps++) {
        assert.ok(steps < 100_000, `round ${round}, seed ${seed}`);
        if (writer.accepts && written < total) {
          const size = Math.min(1 + prng.below(150), total - written);
          writer.put(Uint8Array.from({ length: size }, (_, index) => (written + index) % 251));
          written += size;
        }
        if (writer.sendable) {
          const bytes = writer.take(1 + prng.below(64));
          assert.equal(reader.received(bytes.length), true);
          arrived.push(...bytes);
          assert.ok(reader.unconsumedBytes <= windowBytes);
        }
        if (prng.chance(0.5)) {
          const grant = reader.consumed(prng.below(reader.unconsumedBytes + 1));
          assert.equal(writer.granted(grant), true);
        }
      }
      assert.deepEqual(
        arrived,
        Array.from({ length: total }, (_, index) => index % 251),
      );
    }
  });

  it('detects a writer that exceeds its credit and a reader that grants too much', () => {
    const flow = new StreamFlowControl(100, 100);
    expect([flow.received(100), flow.received(1)]).toEqual([true, false]);
    expect(new StreamFlowControl(100, 100).granted(1)).toBe(false);
  });

  it('limits buffered writes even when the peer grants a huge window', () => {
    const flow = new StreamFlowControl(2 ** 32 - 1, 100);
    flow.put(new Uint8Array(99));
    expect(flow.accepts).toBe(true);
    flow.put(new Uint8Array(1));
    expect(flow.accepts).toBe(false);
  });
});
