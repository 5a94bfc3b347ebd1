import { expect, it } from 'vitest';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { migrationsIn } from '../migrations/folder.ts';
import { migrationStepsOf } from '../migrations/list.ts';
import { migrationsAppliedTo } from './applied-migrations.ts';

/** `1_a:x 2_b:y` is a folder of two files with the texts x and y. `:z` is a migration after the folder. */
function stepsOf(list) {
  const entries = list.split(' ').map((entry) => entry.split(':'));
  const files = entries
    .filter(([name]) => name)
    .map(([name, text]) => [`${name}.sql`, `SELECT '${text}';`]);
  const folder = files.length > 0 ? migrationsIn(createFolderWith(Object.fromEntries(files))) : [];
  const inline = entries.filter(([name]) => !name).map(([, text]) => `SELECT '${text}'`);
  return migrationStepsOf('shop', [...folder, ...inline]);
}

function historyOf(list) {
  const steps = stepsOf(list);
  const applied = steps.map(({ version, checksum }) => ({ version, checksum, breaking: 0 }));
  const names = steps.map(({ origin }) => origin?.name ?? null);
  return { version: steps.length, total: steps.length, applied, names, skipped: [] };
}

it.each([
  ['the same folder', '1_a:a', '1_a:a 2_b:b', 1, []],
  ['one more file at the start', '2_a:a 3_b:b', '1_x:x 2_a:A 3_b:B 4_c:c', 3, ['1_x']],
  ['one file less at the start', '1_x:x 2_a:a 3_b:b', '2_a:A 3_b:B 4_c:c', 2, []],
  ['a renamed last file', '1_a:a 2_b:b', '1_x:x 2_y:A 3_z:b 4_c:c', 3, ['1_x', '2_y']],
  ['a text that two other files have', '1_a:a 2_b:b', '1_x:x 2_y:b 3_z:b 4_c:c', 4, ['1_x', '4_c']],
  ['a repeated text in the same folder', '1_a:a 2_b:b', '1_a:a 2_b:b 3_c:b', 2, []],
  ['renamed files in another order', '1_a:a 2_b:b 3_c:c', '1_x:A 2_y:c 3_z:b 4_d:d', 3, ['1_x']],
  ['a text again after its twin', '1_a:a 2_b:b 3_c:c', '1_a:a 2_b:B 3_c:c 4_d:b', 3, []],
  ['a folder that was written anew', '1_a:a', '1_x:x 2_y:y', 2, ['1_x', '2_y']],
  ['a last file of SQLite alone', '1_a:a 2_b:b', '1_a:A 3_c:c', 2, ['3_c']],
  ['migrations after the folder', '2_a:a :b', '1_x:x 2_a:A :B :c', 3, ['1_x']],
  ['a list without names', ':a :b', ':A :B :c', 2, []],
])('finds where the rows belong with %s', (_, sqlite, postgres, count, unpassed) => {
  const applied = migrationsAppliedTo(historyOf(sqlite), stepsOf(postgres));
  expect(applied).toEqual({ count, unpassedFiles: unpassed.map((name) => expect.stringContaining(name)) });
});

it.each([
  ['1_a:a 2_b:b', '1_a:a'],
  ['1_a:a 2_b:b', '1_a:A'],
  ['1_a:a :b', '1_a:a'],
  [':a :b', ':a'],
])('refuses the history %s to the older program %s', (sqlite, postgres) => {
  expect(() => migrationsAppliedTo(historyOf(sqlite), stepsOf(postgres))).toThrow('Use the newer one');
});
