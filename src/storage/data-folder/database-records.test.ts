import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listStoredRecords, readDatabaseRecord, replaceStoredRecords } from './database-records.ts';

it('ignores what 0.10.0 recorded under --engines, and no other PostgreSQL database', () => {
  const dataFolder = mkdtempSync(join(tmpdir(), 'places-'));
  onTestFinished(() => rmSync(dataFolder, { recursive: true }));
  const home = { dataFolder };
  const others = { billing: { database: 'shop' }, stock: { database: 'stock', server: 'db:5432' } };
  replaceStoredRecords(home, { ...others, orders: { database: 'orders' } });
  expect(readDatabaseRecord(home, 'orders')).toEqual({ state: 'in use', location: { database: 'orders' } });

  mkdirSync(join(dataFolder, 'engines', 'postgres-1'), { recursive: true });
  expect(readDatabaseRecord(home, 'orders')).toBeUndefined();
  expect(listStoredRecords(home)).toEqual(others);
});
