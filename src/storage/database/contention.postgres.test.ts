import { expect, it, onTestFinished, vi } from 'vitest';
import { TransactionConflictThrottle } from './contention.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from './testing/open.ts';
import { newPostgres } from './testing/postgres/index.ts';

it('throttles only the transaction that has lost a conflict, and not others of its kind', async () => {
  const takeTurn = vi.spyOn(TransactionConflictThrottle.prototype, 'takeTurn');
  onTestFinished(() => takeTurn.mockRestore());
  const db = await openTestDatabaseWithMigrations((await removeAfterTest(newPostgres())).place, []);

  let conflictCount = 3;
  const deposit = async (tx) => {
    if (conflictCount-- > 0) await selectRows(tx, 'DO $$ BEGIN RAISE serialization_failure; END $$');
  };
  for (let index = 0; index < 5; index++) await db.transaction().execute(deposit);
  expect(takeTurn).toHaveBeenCalledTimes(3);
});
