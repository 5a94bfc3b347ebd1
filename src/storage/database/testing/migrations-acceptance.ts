import { expect, it } from 'vitest';
import type { DatabasePlace, Migrations } from '../index.ts';
import { openTestDatabaseWithMigrations, selectRows } from './open.ts';

/** The migrations that release 0b06e541 applied to the databases in `migrations/testdata`. */
export const previousReleaseMigrations = [
  'CREATE TABLE prices (id {id}, cents INTEGER, is_sale BOOLEAN, note JSON)',
  `INSERT INTO prices (cents, is_sale, note) VALUES (5, TRUE, '{"a":1}')`,
] as const;

const [scale, extend] = [
  'UPDATE prices SET cents = cents * 100',
  'ALTER TABLE prices ADD COLUMN unit TEXT',
];

export function migrationsAcceptance(newPlace: () => Promise<DatabasePlace>): void {
  it('names a migration that was moved or edited, but ignores layout and comments', async () => {
    const place = await newPlace();
    const db = await openTestDatabaseWithMigrations(place, [...previousReleaseMigrations, scale]);
    const migrate = (...rest: Migrations) => db.migrate('test', [...previousReleaseMigrations, ...rest]);
    await expect(migrate(extend, scale)).rejects.toThrow(/reordered.* migration 3 what is now migration 4/);
    const edited = 'UPDATE prices SET cents = 100 * cents';
    const { message } = await migrate(edited, extend).catch((error) => error);
    expect(message).toMatch(/^Migration 3 of test was edited/);
    await migrate('UPDATE prices -- to cents\r\n  SET cents = cents*100;');
    expect(await db.schemaVersion('test')).toBe(3);
    await migrate({ up: edited, replaces: [/'(\w+)'/.exec(message)?.[1] ?? ''] }, extend);
    expect(await selectRows(db, 'SELECT cents, unit FROM prices')).toEqual([{ cents: 500, unit: null }]);
  });

  it('an older program starts on a newer schema, unless a migration is breaking', async () => {
    const place = await newPlace();
    await openTestDatabaseWithMigrations(place, [...previousReleaseMigrations, extend, scale]);
    expect(
      await (await openTestDatabaseWithMigrations(place, previousReleaseMigrations)).schemaVersion('test'),
    ).toBe(4);
    await openTestDatabaseWithMigrations(place, [
      ...previousReleaseMigrations,
      { up: extend, breaking: true },
      scale,
    ]);
    await expect(openTestDatabaseWithMigrations(place, previousReleaseMigrations)).rejects.toThrow(
      'Migration 3 is breaking',
    );
    const older = await openTestDatabaseWithMigrations(place, [...previousReleaseMigrations, extend]);
    await older.migrate('other', [{ up: [], breaking: true }]);
    await expect(older.checkMigrations('other', [])).rejects.toThrow('Migration 1 is breaking');
  });

  it('placeholders in strings are kept', async () => {
    const list = ['CREATE TABLE routes (path TEXT)', "INSERT INTO routes VALUES ('it''s /{id}/{date}')"];
    const db = await openTestDatabaseWithMigrations(await newPlace(), list);
    expect(await selectRows(db, 'SELECT * FROM routes')).toEqual([{ path: "it's /{id}/{date}" }]);
  });

  it('a migration outside a transaction runs once when instances start together', async () => {
    const place = await newPlace();
    const up = ['CREATE INDEX CONCURRENTLY by_cents ON prices (cents)', scale, 'VACUUM'];
    await expect(openTestDatabaseWithMigrations(place, [...previousReleaseMigrations, up])).rejects.toThrow(
      'transaction: false',
    );
    const list = [...previousReleaseMigrations, { up, transaction: false }];
    const [db] = await Promise.all([
      openTestDatabaseWithMigrations(place, list, { poolSize: 1 }),
      openTestDatabaseWithMigrations(place, list),
    ]);
    expect(await selectRows(db, 'SELECT cents FROM prices')).toEqual([{ cents: 500 }]);
    await selectRows(db, 'DROP INDEX by_cents');
  });

  it('an entry that is not a migration is refused before any is applied', async () => {
    const db = await openTestDatabaseWithMigrations(await newPlace(), []);
    for (const entry of [
      undefined,
      { up: scale, braking: true },
      { up: ['SET search_path = other', scale], transaction: false },
      { up: async () => {}, transaction: false },
    ]) {
      await expect(db.migrate('test', [previousReleaseMigrations[0], entry as never])).rejects.toThrow(
        /^Migration 2 of test/,
      );
    }
    expect(await db.schemaVersion('test')).toBe(0);
  });
}

/** `place` holds the database that release 0b06e541 left after it applied `previousReleaseMigrations`. */
export async function expectOldDatabaseAccepted(place: DatabasePlace, row: object): Promise<void> {
  const db = await openTestDatabaseWithMigrations(place, previousReleaseMigrations);
  expect(await selectRows(db, 'SELECT * FROM prices')).toEqual([{ id: 1, cents: 5, ...row }]);
  await expect(
    openTestDatabaseWithMigrations(place, [previousReleaseMigrations[0], scale]),
  ).rejects.toThrow('Migration 2 of test was edited');
  // Release 0b06e541 reads only this table, and rejects a version higher than its last migration.
  expect(await selectRows(db, 'SELECT * FROM schema_versions')).toEqual([{ service: 'test', version: 2 }]);
  expect(await selectRows(db, 'SELECT checksum FROM holdfast_migrations ORDER BY version')).toEqual([
    { checksum: 'd8b105514116e83e' },
    { checksum: 'c1311215215e5c85' },
  ]);
}
