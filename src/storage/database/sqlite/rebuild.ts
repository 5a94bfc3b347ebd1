import { constants, type DatabaseSync } from 'node:sqlite';

const { SQLITE_DENY, SQLITE_DROP_TABLE, SQLITE_OK, SQLITE_PRAGMA } = constants;

/** Asks SQLite whether a statement drops a table, or turns foreign keys off. The statement does not run. */
export function needsRebuild(native: DatabaseSync, sql: string): boolean {
  // Setting an authorizer makes SQLite compile every prepared statement again.
  if (!/\b(drop|pragma)\b/i.test(sql)) return false;

  let isNeeded = false;
  native.setAuthorizer((action, name, value) => {
    if (action === SQLITE_DROP_TABLE) isNeeded = true;
    if (action !== SQLITE_PRAGMA) return SQLITE_OK;

    isNeeded ||=
      name?.toLowerCase() === 'foreign_keys' &&
      value !== null &&
      !/^(on|true|yes|\+?0*[1-9]\d*)$/i.test(value);
    // Some pragmas take effect as they are compiled.
    return SQLITE_DENY;
  });

  try {
    native.prepare(sql);
  } catch {
    // If the statement is invalid, running it reports that.
  } finally {
    native.setAuthorizer(null);
  }
  return isNeeded;
}

/**
 * A migration that drops tables, as sqlite.org/lang_altertable.html (section 8) prescribes for changing a
 * column. Foreign keys are off, because DROP TABLE would otherwise delete the rows that refer to the table.
 */
export class SqliteTableRebuild {
  readonly #native: DatabaseSync;
  readonly #orphansBefore: ReadonlyMap<string, number>;
  readonly #sequences: readonly Record<string, unknown>[];

  /** The caller must have begun the transaction. */
  constructor(native: DatabaseSync) {
    this.#native = native;
    this.#orphansBefore = this.#orphans();
    const hasSequences = native.prepare("SELECT 1 FROM sqlite_master WHERE name = 'sqlite_sequence'").get();
    this.#sequences = hasSequences ? native.prepare('SELECT name, seq FROM sqlite_sequence').all() : [];
  }

  /** Call this before the commit. Throws if the migration has broken a reference. */
  finish(): void {
    for (const [table, count] of this.#orphans()) {
      if (count <= (this.#orphansBefore.get(table) ?? 0)) continue;
      throw new Error(
        `It would leave rows of ${table} that refer to missing rows. ` +
          'Deletions do not cascade in a migration that drops a table: delete those rows explicitly.',
      );
    }
    // Restore the id counters, because a copied table continues after its highest id and would reuse the ids
    // of deleted rows.
    for (const { name, seq } of this.#sequences) {
      const update = this.#native.prepare('UPDATE sqlite_sequence SET seq = max(seq, ?) WHERE name = ?');
      update.run(BigInt(seq as number), String(name));
    }
  }

  #orphans(): ReadonlyMap<string, number> {
    const select = 'SELECT "table", count(*) AS count FROM pragma_foreign_key_check GROUP BY 1';
    const rows = this.#native.prepare(select).all();
    return new Map(rows.map(({ table, count }) => [String(table), Number(count)]));
  }
}
