import { expect, it } from 'vitest';
import { SqliteConnection } from './connection.ts';

it("asks that checkpoints empty the drive's cache, which macOS otherwise skips", () => {
  using native = new SqliteConnection(':memory:', undefined).native;
  expect(native.prepare('PRAGMA checkpoint_fullfsync').get()).toEqual({ checkpoint_fullfsync: 1 });
});
