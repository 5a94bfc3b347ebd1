// PGlite is PostgreSQL 19, whose planner skips a call in a condition if it can foresee the result.
import { PGlite } from '@electric-sql/pglite';
import { expect, it } from 'vitest';
import { takeStepLockSql } from './log.ts';

it("takes the lock of a saga's step on PostgreSQL 19", async () => {
  await using postgres = await PGlite.create();
  await postgres.exec(`BEGIN; ${takeStepLockSql.replace('?', '7')}`);

  const { rows } = await postgres.query("SELECT objid FROM pg_locks WHERE locktype = 'advisory'");
  expect(rows).toEqual([{ objid: 7 }]);
});
