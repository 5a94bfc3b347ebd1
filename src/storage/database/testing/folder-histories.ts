/** Earlier releases applied each of these folders, as an owner of that name, to write the test data. */

/** A statement that leaves a trace of having run. */
export const traceSql = (what: string): string => `INSERT INTO ran (what) VALUES ('${what}');`;

/** Release fe5d7865 applied these, and 85f8d503 then opened that database. */
export const foldersAppliedBy040: Record<string, Record<string, string>> = {
  plain: {
    '1_a.up.sql': `BEGIN;\n${traceSql('a')}\nCOMMIT;`,
    '1_a.down.sql': traceSql('undo a'),
    '2_b.sql': `-- +goose Up\n${traceSql('b')}\n-- +goose Down\n${traceSql('undo b')}`,
  },
  postgrator: {
    '1.do.sql': traceSql('a'),
    '1.undo.sql': traceSql('undo a'),
    '2.do.sql': traceSql('b'),
    '2.undo.sql': traceSql('undo b'),
  },
  sections: { '1-a.sql': `-- Up\n${traceSql('a')}\n-- Down\n${traceSql('undo a')}` },
  comment: { '1_a.sql': `${traceSql('a')}\n-- Down migration is not needed.\n${traceSql('b')}` },
  middle: { '1_a.sql': traceSql('a'), '2_thumbs_down.sql': traceSql('b'), '3_c.sql': traceSql('c') },
  last: { '1_a.sql': traceSql('a'), '2_thumbs_down.sql': traceSql('b') },
  unclear: { '1_a.sql': traceSql('a'), '1_b_rollback.sql': traceSql('b') },
  prisma: {
    'migration_lock.toml': '',
    '20260105093000_a/migration.sql': traceSql('a'),
    '20260320_b/migration.sql': traceSql('b'),
  },
};

/** Release 85f8d503 applied these. */
export const foldersAppliedBy050: Record<string, Record<string, string>> = {
  headers: {
    '1_a.sql': `-- Up:\n--   adds a\n-- Down:\n--   removes a\n${traceSql('a')}`,
    '2_b.sql': `-- Up:\n--   adds b\n-- Down:\n--   removes b\n${traceSql('b')}`,
    '3_c.sql': traceSql('c'),
  },
  cut: { '1_a.sql': `-- up\n${traceSql('a')}\n-- down\n${traceSql('b')}` },
  reverted: { '1_a.sql': traceSql('a'), '1_revert_a.sql': traceSql('b'), '2_c.sql': traceSql('c') },
  revertedLast: { '1_a.sql': traceSql('a'), '1_revert_a.sql': traceSql('b') },
  tornDown: { '1_a.sql': traceSql('a'), '5_tear_down.sql': 'DROP TABLE IF EXISTS gone;' },
  thumbs: { '1_a.sql': traceSql('a'), '2_thumbs_down.sql': traceSql('b') },
  pairs: { '1_a.sql': traceSql('a'), '1_a_down.sql': traceSql('undo a') },
};

/** Release a15ae080 applied these to a new database, and recorded the name of each file. */
export const foldersAppliedBy060: Record<string, Record<string, string>> = {
  named: { '1_a.sql': `-- Up\n${traceSql('a')}\n-- Down\n${traceSql('undo a')}`, '2_b.sql': traceSql('b') },
  markedHeadings: { '1_a.sql': `-- holdfast: run\n-- up\n${traceSql('a')}\n-- down\n${traceSql('b')}` },
  markedName: { '1_a.sql': traceSql('a'), '1_a_down.sql': `-- holdfast: run\n${traceSql('b')}` },
  downgradeHeading: { '1_a.sql': `${traceSql('a')}\n-- Downgrade\n${traceSql('b')}` },
  downgradeName: { '1_a.sql': traceSql('a'), '1_a_downgrade.sql': traceSql('b'), '2_c.sql': traceSql('c') },
  splitName: { '1_a.sql': traceSql('a'), '1_a_roll_back.sql': traceSql('b'), '2_c.sql': traceSql('c') },
};
