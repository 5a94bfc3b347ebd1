import { must } from '../../../foundation/std/index.ts';
import { isHalfRestored, isRestoredBy } from '../postgres/placement/restore-marks.ts';
import { hasTablesInAny, surveySchemas } from '../postgres/placement/survey.ts';
import { runClientProgram } from './client-program.ts';
import type { DatabaseFacts, DirectConnection } from './direct-connection.ts';

interface DumpFiles {
  /** In the custom format of `pg_dump`. */
  readonly dump: string;
  /** Its table of contents, as `pg_restore --list` prints it. */
  readonly contents: string;
}

/** A database that is dumped as it was at one moment. */
export class DumpSource {
  readonly #connection: DirectConnection;
  #snapshot: string | undefined;

  constructor(connection: DirectConnection) {
    this.#connection = connection;
  }

  /** Makes this the moment that the other methods see, in place of any earlier one. It blocks no writer. */
  async pin(): Promise<void> {
    const end = this.#snapshot === undefined ? '' : 'ROLLBACK; ';
    const { snapshot } = await this.#connection.run<{ snapshot: string }>(
      `${end}BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT pg_export_snapshot() AS snapshot`,
    );
    this.#snapshot = snapshot;
  }

  facts(): Promise<DatabaseFacts> {
    return this.#connection.facts();
  }

  /** Returns why this is not the data of a service that has started here, if it is not. */
  async problemOf(service: string, restoreId: string | undefined): Promise<string | undefined> {
    const { query } = this.#connection;
    const { restoreMarks, tableCount, mayCreateTables } = await this.facts();
    if (isHalfRestored(restoreMarks)) return 'is half restored';

    // A service without migrations leaves no trace if its user may not create a table.
    const mayHaveNoTrace = !mayCreateTables && tableCount > 0;
    const hasTables = mayHaveNoTrace || (await hasTablesInAny(query, await surveySchemas(query), service));
    if (!hasTables) return `has none of the tables of ${service}`;

    const isReplaced = restoreId !== undefined && !isRestoredBy(restoreMarks, restoreId);
    return isReplaced ? `is not the one into which ${service} was restored` : undefined;
  }

  async dump({ dump, contents }: DumpFiles): Promise<void> {
    const snapshot = must(this.#snapshot, 'a pinned moment');
    // The file is only a draft, which need not reach the disk.
    await runClientProgram('pg_dump', {
      args: ['--format=custom', '--compress=1', '--no-sync', `--snapshot=${snapshot}`, `--file=${dump}`],
      database: this.#connection.settings,
    });
    await this.#connection.run('ROLLBACK');

    await runClientProgram('pg_restore', { args: ['--list', `--file=${contents}`, dump] });
  }
}
