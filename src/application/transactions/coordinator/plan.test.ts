import { expect, it } from 'vitest';
import { claimTransaction, newTransactionRecord } from './plan.ts';

it('gives a second owner another fencing token, even if the log has lost the first claim', () => {
  const definition = { name: 'order', kind: 'saga', steps: [{ name: 'pay', kind: 'step' }] };
  const stored = newTransactionRecord(definition, { id: 'a1', input: {} }, 1_000);
  const claimedAt = (nowMs) => {
    const draft = structuredClone(stored);
    claimTransaction(draft, nowMs, { definition, context: {} });
    return draft;
  };

  expect(claimedAt(2_000).epoch).toBeGreaterThan(stored.epoch);
  expect(claimedAt(2_001).epoch).not.toBe(claimedAt(2_000).epoch);
});
