import { expect, test } from 'vitest';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import {
  foldersAppliedBy040,
  foldersAppliedBy050,
  foldersAppliedBy060,
  traceSql,
} from '../testing/folder-histories.ts';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { newPostgres, restoreDump } from '../testing/postgres/index.ts';
import { migrationsIn } from './folder.ts';

const expectedWarnings = {
  plain: [],
  postgrator: ['1.undo.sql', '2.undo.sql'],
  sections: ['1-a.sql'],
  comment: ['1_a.sql'],
  middle: ['2_thumbs_down.sql'],
  last: ['2_thumbs_down.sql'],
  unclear: ['1_b_rollback.sql'],
  prisma: ['20260320_b'],
  headers: ['1_a.sql', '2_b.sql'],
  cut: ['1_a.sql'],
  reverted: ['1_revert_a.sql'],
  revertedLast: ['1_revert_a.sql'],
  tornDown: ['5_tear_down.sql'],
  thumbs: [],
  pairs: ['1_a.sql'],
  named: [],
  markedHeadings: [],
  markedName: [],
  downgradeHeading: ['1_a.sql'],
  downgradeName: ['1_a_downgrade.sql'],
  splitName: [],
};

const foldersByRelease = {
  fe5d7865: foldersAppliedBy040,
  '85f8d503': { ...foldersAppliedBy040, ...foldersAppliedBy050 },
  a15ae080: foldersAppliedBy060,
};

test.each([
  ['fe5d7865', 'SQLite', newSqlite],
  ['fe5d7865', 'PostgreSQL', newPostgres],
  ['85f8d503', 'SQLite', newSqlite],
  ['85f8d503', 'PostgreSQL', newPostgres],
  ['a15ae080', 'SQLite', newSqlite],
  ['a15ae080', 'PostgreSQL', newPostgres],
])('continues the folders that release %s applied to %s', async (release, _, newPlace) => {
  const made = await removeAfterTest(newPlace());
  await restoreDump(made, new URL(`testdata/${release}`, import.meta.url));
  const db = await openTestDatabaseWithMigrations(made.place, []);

  for (const [owner, files] of Object.entries(foldersByRelease[release])) {
    const runWith = async (more, ...inline) => {
      await selectRows(db, 'DELETE FROM ran');
      db.warnings.length = 0;
      await db.migrate(owner, [...migrationsIn(createFolderWith({ ...files, ...more })), ...inline]);
      return (await selectRows(db, 'SELECT what FROM ran ORDER BY id')).map(({ what }) => what);
    };

    expect(await runWith({}), owner).toEqual([]);
    expect(db.warnings).toEqual(expectedWarnings[owner].map((file) => expect.stringContaining(file)));

    const appended =
      owner === 'prisma'
        ? { '20260401_x/migration.sql': traceSql('x'), '20260402000000_y/migration.sql': traceSql('y') }
        : { '7_drill_down.sql': traceSql('x'), '8.do.sql': traceSql('y'), '8.undo.sql': traceSql('undo') };
    expect(await runWith(appended), owner).toEqual(['x', 'y']);
    expect(await runWith(appended, traceSql('inline')), owner).toEqual(['inline']);
    expect(await runWith({}), owner).toEqual([]);

    for (const line of ['-- holdfast: run', '-- holdfast: never-run']) {
      const marked = expectedWarnings[owner]
        .filter((name) => name in files)
        .map((name) => [name, `${line}\n${files[name]}`]);
      expect(await runWith({ ...appended, ...Object.fromEntries(marked) }), owner).toEqual([]);
    }

    const inserted = { '0_early/migration.sql': traceSql('early') };
    await expect(runWith({ ...appended, ...inserted }), owner).rejects.toThrow(/reordered|edited/);
  }
});
