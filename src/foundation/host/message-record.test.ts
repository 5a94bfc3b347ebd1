import { expect, it, vi } from 'vitest';
import { MessageRecord } from './message-record.ts';

function counting(describe) {
  const record = new MessageRecord(() => 0);
  const counter = { count: 0 };
  const read = vi.fn(() => counter.count);
  record.track('count', read, describe);

  const events = [];
  const watch = () => record.watch(({ atMs, description, ...event }) => events.push(event));
  return { record, counter, read, events, watch };
}

const sent = (id, isRoutine) => ({ type: 'sent', id, description: { label: '', text: '', isRoutine } });
const state = (count, id) => ({ type: 'state', topic: 'count', state: count, id });

it('reads no state while nobody watches', async () => {
  const { record, read, watch } = counting();
  watch()();
  read.mockClear();

  record.add(sent('x'));
  record.add({ type: 'received', id: 'y' });
  record.readStates();
  await Promise.resolve();
  expect(read).not.toHaveBeenCalled();
});

it('gives a new watcher the present state, and then only changes', () => {
  const { record, counter, events, watch } = counting();
  counter.count = 3;
  watch();
  record.readStates();
  counter.count = 4;
  record.readStates();

  expect(events).toEqual([state(3), state(4)]);
});

it('names the message whose sending or arrival has changed a state', async () => {
  const { record, counter, events, watch } = counting();
  watch();

  counter.count = 1;
  record.add(sent('request'));
  record.add({ type: 'received', id: 'write' });
  counter.count = 2;
  record.add(sent('heartbeat', true));
  counter.count = 3;
  await Promise.resolve();
  counter.count = 4;
  record.readStates();

  const changes = events.filter(({ type }) => type === 'state');
  expect(changes).toEqual([state(0), state(1, 'request'), state(2, 'write'), state(3, 'write'), state(4)]);
});

it('puts a described change and its note before the message that follows', () => {
  const { record, counter, events, watch } = counting(
    (before, after) => `counts from ${before} to ${after}`,
  );
  watch();
  counter.count = 1;
  record.add(sent('x'));

  expect(events.slice(1)).toEqual([
    state(1),
    { type: 'note', text: 'counts from 0 to 1' },
    { type: 'sent', id: 'x' },
  ]);
});
