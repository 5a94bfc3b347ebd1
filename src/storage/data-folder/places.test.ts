import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listRecordedPlaces, readRecordedPlace, recordPlace } from './places.ts';

it('ignores what 0.10.0 recorded under --engines, and no other PostgreSQL database', () => {
  const dataFolder = mkdtempSync(join(tmpdir(), 'places-'));
  onTestFinished(() => rmSync(dataFolder, { recursive: true }));
  const home = { dataFolder };
  const others = { billing: { database: 'shop' }, stock: { database: 'stock', server: 'db:5432' } };
  for (const [service, place] of Object.entries(others)) recordPlace(home, service, place);
  recordPlace(home, 'orders', { database: 'orders' });
  expect(readRecordedPlace(home, 'orders')).toEqual({ database: 'orders' });

  mkdirSync(join(dataFolder, 'engines', 'postgres-1'), { recursive: true });
  expect(readRecordedPlace(home, 'orders')).toBeUndefined();
  expect(listRecordedPlaces(home)).toEqual(others);
});
