import { expect, it } from 'vitest';
import { encodeMessageBatches } from './batch.ts';
import { limits } from './limits.ts';
import { chatMessageFrame, encodeWebSocketTextFrame } from './wire.ts';

const message = (seq: number, text = 'Hello') => ({
  ...{ seq, text, userId: 7, author: 'Anna D.', clientId: undefined, atMs: 0 },
});
const frameOf = (...args: Parameters<typeof message>) =>
  encodeWebSocketTextFrame(chatMessageFrame(message(...args)));

it("returns the frames after a member's sequence as one buffer, or nothing across a gap", () => {
  const [batch, ...others] = [...encodeMessageBatches([4, 5, 6].map((seq) => message(seq)))];
  expect(others).toEqual([]);
  const all = Buffer.concat([frameOf(4), frameOf(5), frameOf(6)]);
  expect(batch?.after(3)).toEqual(all);
  expect(batch?.after(5)).toEqual(frameOf(6));
  expect(batch?.after(3)).toEqual(all);
  for (const seq of [2, 6, 7]) expect(batch?.after(seq)).toBeUndefined();
});

it('splits batches at the byte limit, so that a slow member is not sent everything at once', () => {
  const text = 'a'.repeat(limits.batchBytes / 3);
  const batches = [...encodeMessageBatches([1, 2, 3, 4, 5, 6, 7].map((seq) => message(seq, text)))];
  expect(batches.map(({ lastSeq }) => lastSeq)).toEqual([3, 6, 7]);
  expect(batches[1]?.after(3)?.length).toBe(3 * frameOf(4, text).length);
  expect(batches[1]?.after(2)).toBeUndefined();
  expect([...encodeMessageBatches([])]).toEqual([]);
});
