import { describe, expect, it } from 'vitest';
import { checkCausal } from './check.ts';
import { CausalHistory } from './history.ts';
import { limits } from './limits.ts';
import { CausalStoreModel } from './testing/model-store.ts';
import { buildCausalHistory, type RecordedOperation } from './testing/recorded.ts';
import { parseCausalHistoryShorthand } from './testing/story.ts';

const seed = 7;

describe('a history of 100,000 operations in 50 sessions', () => {
  const operations = longHistory();

  it('accepts a history of 100,000 operations from the model store', () => {
    expect(checkCausal(buildCausalHistory(operations)), `longHistory of seed ${seed}`).toEqual({
      ok: true,
    });
  });

  it('explains in five lines a missed own write among 100,000 operations', () => {
    const verdict = checkCausal(buildCausalHistory(withLostWrite(operations)));
    const lines = verdict.ok ? [] : verdict.violation.lines;
    expect(lines[0]).toBe('read-your-writes: A session did not see its own write.');
    // The lines are the violation's name, two writes, a read and the conclusion.
    expect(lines).toHaveLength(5);
  });
});

describe('consistent histories', () => {
  const stories = {
    'no operations at all': '',
    'a read before its write was recorded': 'b: get x 1\na: put x 1',
    'writes in either order for sessions that see only one':
      'a: put x 1\nb: put x 2\nc: get x 1\nd: get x 2',
    'an old value in a session without newer dependencies': 'a: put x 1, put x 2\nb: get x 1',
    'an unacknowledged write that is never read': 'a: put x 1, lose x 2, get x 1',
    'an unacknowledged write that is read late': 'a: put x 1, lose x 2, get x 1, get x 2',
    'an absent read before any write was seen': 'a: put x 1\nb: absent x, get x 1',
    'a value after one of two deletes, when it was written after that':
      'a: put x 1\nb: delete x\nc: delete x\nd: absent x, put x 2, get x 2',
    'replicas of which one has forgotten a delete':
      'a: delete x d1\nb: delete x d2\nend of r1: absent x d1\nend of r2: absent x',
  };

  it.each(Object.entries(stories))('accepts %s', (_, story) => {
    expect(checkCausal(story === '' ? new CausalHistory() : parseCausalHistoryShorthand(story))).toEqual({
      ok: true,
    });
  });
});

it('throws resource_exhausted before allocating clocks beyond the limit', () => {
  const history = new CausalHistory();
  for (let session = 0; session < limits.sessionsMax; session++) history.session(`${session}`);
  const operations = limits.clockEntriesMax / limits.sessionsMax;
  for (let value = 0; value <= operations; value++) history.session('0').put('x', value);
  expect(() => checkCausal(history)).toThrow(expect.objectContaining({ code: 'resource_exhausted' }));
});

function longHistory(): readonly RecordedOperation[] {
  const store = new CausalStoreModel({
    seed,
    sessions: 50,
    replicas: 5,
    keys: 1_000,
    putShare: 0.3,
    deleteShare: 0.05,
    unknownShare: 0.02,
    operationsPerDelivery: 4,
    tellsDeletes: false,
  });
  const operations = Array.from({ length: 100_000 }, () => store.next());
  return [...operations, ...store.end()];
}

/** Makes the first read of a key that its session has written twice return the older value. */
function withLostWrite(operations: readonly RecordedOperation[]): readonly RecordedOperation[] {
  const written = new Map<string, Extract<RecordedOperation['operation'], { type: 'put' }>[]>();
  const changed = operations.findIndex(({ session, operation, isFinal }) => {
    const puts = written.get(`${session} ${operation.key}`) ?? [];
    written.set(`${session} ${operation.key}`, puts);
    if (operation.type === 'put' && operation.outcome === 'acknowledged') puts.push(operation);
    return operation.type === 'get' && puts.length === 2 && isFinal !== true;
  });
  return operations.map(({ session, operation, ...rest }, index) => {
    const value = written.get(`${session} ${operation.key}`)?.[0]?.value;
    if (index !== changed || value === undefined) return { session, operation, ...rest };
    return { session, operation: { type: 'get', key: operation.key, value } };
  });
}
