/** Opens the SQLite files of a copy, and says which part of its file each move takes. */

import { coordinationMigrationOwner, coordinationTableNames } from '../../../servers/serve/index.ts';
import { realPathOf } from '../../../storage/data-folder/index.ts';
import { type SourceTable, SqliteSource } from '../../../storage/database/copy/index.ts';
import type { PlannedMove } from './plan.ts';

export interface OpenMove extends PlannedMove {
  readonly source: SqliteSource;
  readonly tables: readonly SourceTable[];
  /** The version of each history of migrations, by its owner. */
  readonly versions: ReadonlyMap<string, number>;
}

/** `serve` follows DATABASE_FILE, so its own tables may be in the file of a service. */
export function openSources(moves: readonly PlannedMove[], resources: AsyncDisposableStack): OpenMove[] {
  return [...Map.groupBy(moves, ({ file }) => realPathOf(file)).values()].flatMap((users) => {
    let opened: SqliteSource | undefined;

    return users.map((move) => {
      opened ??= resources.use(new SqliteSource(move.file));
      const takes = (isOfServe: boolean): boolean =>
        users.length === 1 || isOfServe === (move.name === coordinationMigrationOwner);

      const tables = opened.tables.filter(({ name }) => takes(coordinationTableNames.includes(name)));
      const versions = [...opened.versions()].filter(([owner]) =>
        takes(owner === coordinationMigrationOwner),
      );
      return { ...move, source: opened, tables, versions: new Map(versions) };
    });
  });
}
