/** Release fe5d7865 applied each of these folders, as an owner of that name, to write `fe5d7865.*.sql`. */

/** A statement that leaves a trace of having run. */
export const traceSql = (what: string): string => `INSERT INTO ran (what) VALUES ('${what}');`;

export const foldersAppliedByRelease: Record<string, Record<string, string>> = {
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
