import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { decodeRaftMessage } from '../../messages.ts';
import { votersWithIds } from '../../testing/entries.ts';
import { AnnouncingOutbox } from '../additions/announcing-outbox.ts';
import { StoredState } from '../additions/stored-state.ts';
import type { Seat } from './entry.ts';

const [r1] = votersWithIds(1) as [Seat];

function fresh() {
  const state = new StoredState({
    id: 2,
    seats: votersWithIds(1, 2),
    append: () => {},
    batchBytesMax: 1_000,
  });
  const outbox = new AnnouncingOutbox(state);
  outbox.begin(0);
  outbox.linked.add('r1');
  const sent = () =>
    outbox.effects.flatMap((effect) =>
      effect.type === 'send' ? [decodeRaftMessage(effect.kind, effect.payload)] : [],
    );
  return { outbox, state, sent };
}

const message = { kind: 'appended', term: 1, match: 4 } as const;

describe('an outgoing message', () => {
  it('a message is dropped when the peer is not connected', () => {
    const { outbox, sent } = fresh();
    outbox.send('r3', message);
    expect(sent()).toEqual([]);
  });

  it("a message carries the sender's id and its count of durable votes and appends", () => {
    const { outbox, state, sent } = fresh();
    state.vote({ term: 1, vote: 1 });
    outbox.send('r1', message);
    state.durable(1);
    outbox.send('r1', message);
    expect(sent().map(({ sender }) => sender)).toEqual([
      { id: 2, mark: 0 },
      { id: 2, mark: 1 },
    ]);
  });

  it('a message sent with sendWhenDurable is held until the state is durable', () => {
    const { outbox, state, sent } = fresh();
    state.vote({ term: 1, vote: 1 });
    outbox.sendWhenDurable(r1, message);
    expect(sent()).toEqual([]);
    state.durable(1);
    expect(sent()).toEqual([{ sender: { id: 2, mark: 1 }, message }]);
  });

  it('a message is dropped beyond the queue limit on a stalled disk, unless it acknowledges entries', () => {
    const { outbox, state, sent } = fresh();
    state.vote({ term: 1, vote: 1 });
    for (let round = 1; round <= limits.promisesMax + 10; round++) {
      outbox.sendWhenDurable(r1, { kind: 'heard', term: 1, round });
    }
    outbox.sendWhenDurable(r1, message);
    state.durable(1);
    expect(sent()).toHaveLength(limits.promisesMax + 1);
    expect(sent().at(-1)?.message).toEqual(message);
  });

  it('a message is dropped when its term ends before it becomes durable', () => {
    const { outbox, state, sent } = fresh();
    state.vote({ term: 1, vote: 1 });
    outbox.sendWhenDurable(r1, message);
    state.vote({ term: 2, vote: undefined });
    state.durable(2);
    expect(sent()).toEqual([]);
  });
});
