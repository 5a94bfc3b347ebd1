import { expect, it } from 'vitest';
import { decodeState, encodeState } from './state-snapshot.ts';

const restored = (state) => decodeState(encodeState(state).bytes);

it('keeps the buffer of a typed array, and the views that share it', () => {
  const buffer = new ArrayBuffer(16);
  const own = new Float64Array([1.5]);
  const state = restored({
    words: new Uint32Array(buffer, 4, 2),
    view: new DataView(buffer),
    own,
    same: own,
  });

  state.words[0] = 7;
  expect(state.view.getUint32(4, true)).toBe(7);
  expect(state.words).toHaveLength(2);
  expect(new Float64Array(state.own.buffer)).toEqual(own);
  expect(state.same).toBe(state.own);
});

it('stores a small Buffer without its neighbours in the pool', () => {
  const kept = Buffer.from('kept');
  const neighbour = Buffer.from('unrelated');
  expect(encodeState({ kept }).bytes.includes(neighbour)).toBe(false);
  expect(restored({ kept })).toStrictEqual({ kept });
});
