import { expect, it } from 'vitest';
import { decodeDatabaseRecord, encodeDatabaseRecord } from './record.ts';

const file = { file: 'data/a/a.sqlite' };
const database = { database: 'shop', server: 'db:5432', schema: '' };

it.each([
  [file, { state: 'in use', location: file }],
  [{ database: 'shop' }, { state: 'in use', location: { database: 'shop' } }],
  [
    { ...database, restoreId: 'r' },
    { state: 'in use', location: database, restoreId: 'r' },
  ],
  [
    { ...database, isAccepted: true },
    { state: 'accepted', location: database },
  ],
  [
    { ...file, isLeft: true },
    { state: 'left', location: file },
  ],
  [
    { ...database, copiedFrom: '/a.sqlite' },
    { state: 'moving', location: database, source: '/a.sqlite' },
  ],
])('reads and writes %j', (stored, record) => {
  expect(decodeDatabaseRecord(stored)).toEqual(record);
  expect(JSON.stringify(encodeDatabaseRecord(record))).toBe(JSON.stringify(stored));
});

it.each([{ isAccepted: true }, { copiedFrom: '/a.sqlite' }])('reads isLeft beside %j as left', (flag) => {
  const stored = { ...database, ...flag, isLeft: true };
  expect(decodeDatabaseRecord(stored)).toEqual({ state: 'left', location: database });
});
