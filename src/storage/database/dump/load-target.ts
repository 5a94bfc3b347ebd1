/**
 * A restore marks its database, loads the dump in one transaction, replaces the files, and then changes the
 * mark. So a marked database is either empty or whole, and a repeat knows what is left to do.
 */

import { hash, randomBytes } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isRestoredBy, restoreMarkPrefixes } from '../postgres/placement/restore-marks.ts';
import { hasTablesInAny, surveySchemas } from '../postgres/placement/survey.ts';
import type { DatabaseFacts, DirectConnection } from './direct-connection.ts';
import { runPgRestore } from './pg-restore.ts';

const { begun, ended } = restoreMarkPrefixes;

/**
 * Returns the id of an interrupted restore of this archive into one of the databases, or else a new one. Half
 * of an id names the archive, and half is random.
 */
export function restoreIdFor(archive: string, databases: readonly DatabaseFacts[]): string {
  const ofArchive = hash('sha256', archive).slice(0, 16);
  const marks = databases.flatMap(({ restoreMarks }) => restoreMarks);
  const interrupted = marks.find((mark) => mark.startsWith(begun + ofArchive));
  return interrupted?.slice(begun.length) ?? ofArchive + randomBytes(8).toString('hex');
}

/** A database that gets one dump. */
export class LoadTarget {
  readonly #connection: DirectConnection;
  readonly #facts: DatabaseFacts;
  readonly #restoreId: string;
  /** Whether an earlier attempt of this restore has loaded the dump. */
  readonly #isLoaded: boolean;
  readonly #hasEnded: boolean;

  /** `tableCount` is the number of tables in the dump. */
  constructor(connection: DirectConnection, facts: DatabaseFacts, restoreId: string, tableCount: number) {
    this.#connection = connection;
    this.#facts = facts;
    this.#restoreId = restoreId;
    this.#hasEnded = isRestoredBy(facts.restoreMarks, restoreId);

    const isWhole = tableCount > 0 && facts.tableCount === tableCount;
    this.#isLoaded = this.#hasEnded || (isWhole && facts.restoreMarks.includes(begun + restoreId));
  }

  /** False if the database has tables that this restore has not put there. */
  get isUsable(): boolean {
    return this.#isLoaded || this.#facts.tableCount === 0;
  }

  /** From here on, no service starts on this database. */
  async begin(): Promise<void> {
    if (this.#isLoaded) return;

    const earlier = this.#facts.restoreMarks.filter((mark) => mark.startsWith(begun));
    const drops = earlier.map((mark) => `DROP SCHEMA ${mark}`);
    await this.#connection.run([...drops, `CREATE SCHEMA ${begun}${this.#restoreId}`].join('; '));
  }

  /** Reads `dump` to its end. The connection's user gets the tables, because their owner may not exist. */
  async load(contents: string, dump: AsyncIterable<Uint8Array>): Promise<void> {
    if (this.#isLoaded) {
      for await (const _ of dump);
      return;
    }

    using scratch = mkdtempDisposableSync(join(tmpdir(), 'holdfast-restore-'));
    const list = join(scratch.path, 'contents');
    writeFileSync(list, withoutProvided(contents, this.#facts.schemas));

    await runPgRestore({
      args: ['--no-owner', '--no-privileges', `--use-list=${list}`],
      dump,
      database: this.#connection.settings,
      serverVersion: this.#facts.serverVersion,
    });
  }

  async hasTablesOf(service: string): Promise<boolean> {
    const { query } = this.#connection;
    return hasTablesInAny(query, await surveySchemas(query), service);
  }

  async end(): Promise<void> {
    const id = this.#restoreId;
    if (!this.#hasEnded) await this.#connection.run(`ALTER SCHEMA ${begun}${id} RENAME TO ${ended}${id}`);
  }
}

/**
 * An empty database may have schemas and extensions that belong to its provider. They can be neither created
 * again nor commented on. A line is like `5; 2615 16386 SCHEMA - orders owner`.
 */
function withoutProvided(contents: string, schemas: readonly string[]): string {
  const ofSchemas = schemas.flatMap((name) => [`SCHEMA - ${name} `, `COMMENT - SCHEMA ${name} `]);
  const provided = ['COMMENT - EXTENSION ', ...ofSchemas];

  const isProvided = (line: string): boolean => {
    const entry = line.split(' ').slice(3).join(' ');
    return provided.some((start) => entry.startsWith(start));
  };
  return contents
    .split('\n')
    .filter((line) => !isProvided(line))
    .join('\n');
}
