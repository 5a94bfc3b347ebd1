/** A service leaves its recorded database only for one that has its tables, or one that was accepted. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { HoldfastError, shellQuote } from '../../../foundation/std/index.ts';
import {
  type DataHome,
  dataHomeOf,
  describePlace,
  isSqliteFileGone,
  listRecordedPlaces,
  type RecordedPlace,
  readRecordedPlace,
  realPathOf,
  recordPlace,
  renewDataIdentity,
} from '../../data-folder/index.ts';
import type { Migrations } from '../migrations/list.ts';
import { databasePlace, sqliteInMemoryPath } from '../place.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** The record of one service, and the database that its variables select. */
export class ServicePlaceRecord {
  readonly #service: string;
  /** The service's name in the config, which names its record. */
  readonly #name: string;
  readonly #home: DataHome;
  readonly #next: RecordedPlace;
  readonly #recorded: RecordedPlace | undefined;

  /** Returns undefined if the database is not recorded: it is a test's, in memory, or one of `--engines`. */
  static read(service: string, variables: Variables): ServicePlaceRecord | undefined {
    const home = dataHomeOf(variables);
    const place = databasePlace(service, variables);
    const isInMemory = 'file' in place && place.file === sqliteInMemoryPath;
    if (home === undefined || isInMemory || variables.HOLDFAST_PLACES === 'off') return undefined;

    const next = 'file' in place ? { file: resolve(place.file) } : recordedDatabaseOf(place.url);
    return new ServicePlaceRecord(service, variables, home, next);
  }

  private constructor(service: string, variables: Variables, home: DataHome, next: RecordedPlace) {
    this.#service = service;
    this.#name = variables.HOLDFAST_SERVICE || service;
    this.#home = home;
    this.#next = next;
    this.#recorded = readRecordedPlace(home, this.#name) ?? unrecordedFileOf(service, variables);
  }

  /**
   * Throws `failed_precondition` unless the service may open its SQLite file. For PostgreSQL, it returns the
   * refusal that applies if that database has nothing of the service.
   */
  async check(migrations: Migrations): Promise<HoldfastError | undefined> {
    const recorded = this.#recorded;
    const next = this.#next;
    if (recorded === undefined) return undefined;

    const isSame = nameOf(recorded) === nameOf(next);
    if (isSame && recorded.isAccepted) return undefined;

    if ('database' in next) {
      const isSecondTenant = next.schema && 'database' in recorded && recorded.schema !== next.schema;
      // Without migrations, a service need not leave any trace in its database.
      if (isSame && (isSecondTenant || migrations.length === 0)) return undefined;
      return this.#refusal(recorded, `${describePlace(next)} has none of its tables`);
    }

    if ('database' in recorded) throw this.#refusal(recorded, `it would now use SQLite, in ${next.file}`);
    if (isSame && isSqliteFileGone(next.file)) throw this.#refusal(recorded, 'that file is gone');
    if (isSame || (await this.#hasTablesIn(next.file, migrations))) return undefined;
    throw this.#refusal(recorded, `it would now use ${next.file}, which has none of its tables`);
  }

  /** Records the database that the service has opened, and returns warnings. */
  save(): string[] {
    try {
      recordPlace(this.#home, this.#name, this.#next);
    } catch {
      // A service on PostgreSQL must start on a read-only file system.
    }
    return [...this.#neighbourWarnings(), ...this.#dataFolderWarnings()];
  }

  /**
   * Lets the service begin in the database that it would now open, and returns that database's name. Returns
   * undefined if the service has no data yet, or still has its SQLite file.
   */
  accept(): string | undefined {
    const recorded = this.#recorded;
    const next = this.#next;
    if (recorded === undefined) return undefined;
    if ('file' in next && nameOf(recorded) === nameOf(next) && !isSqliteFileGone(next.file))
      return undefined;

    recordPlace(this.#home, this.#name, { ...next, isAccepted: true });
    renewDataIdentity(this.#home);
    return describePlace(next);
  }

  #refusal(recorded: RecordedPlace, problem: string): HoldfastError {
    return new HoldfastError(
      'failed_precondition',
      `${this.#name} has its data in ${describePlace(recorded)}, but ${problem}. ` +
        'Check DATABASE_URL, DATABASE_FILE and DATA_DIR, or restore a backup. To go on without that data, ' +
        `run this with the service's variables: ${this.#acceptCommand()}`,
    );
  }

  #acceptCommand(): string {
    const { dataFolder } = this.#home;
    const option = dataFolder === resolve('.holdfast') ? '' : ` --data ${shellQuote(dataFolder)}`;
    return `npx holdfast db accept ${this.#name}${option}`;
  }

  async #hasTablesIn(file: string, migrations: Migrations): Promise<boolean> {
    if (isSqliteFileGone(file)) return false;
    if (migrations.length === 0) return true;

    const { DatabaseSync } = await import('node:sqlite');
    const database = new DatabaseSync(file, { readOnly: true, timeout: 5_000 });
    try {
      const hasHistory = database
        .prepare("SELECT 1 FROM sqlite_schema WHERE name = 'schema_versions'")
        .get();
      const history = hasHistory && database.prepare('SELECT 1 FROM schema_versions WHERE service = ?');
      return history?.get(this.#service) !== undefined;
    } finally {
      database.close();
    }
  }

  #neighbourWarnings(): string[] {
    const next = this.#next;
    if (!('file' in next)) return [];

    const neighbours = Object.keys(listRecordedPlaces(this.#home)).filter((other) => {
      const place = readRecordedPlace(this.#home, other);
      return other !== this.#name && place !== undefined && nameOf(place) === nameOf(next);
    });
    if (neighbours.length === 0) return [];
    return [
      `${this.#name} shares ${next.file} with ${neighbours.join(', ')}, and so every table of the same name.`,
    ];
  }

  /** Each DATA_DIR has its own records, so the data folder may have another set of data. */
  #dataFolderWarnings(): string[] {
    const { dataFolder, dataDir } = this.#home;
    const file = join(dataFolder, 'data', this.#name, `${this.#service}.sqlite`);
    if (dataDir === undefined || !existsSync(file) || nameOf({ file }) === nameOf(this.#next)) return [];
    return [`${this.#name} has other data in ${file}, which it does not use while DATA_DIR is set.`];
  }
}

const nameOf = (place: RecordedPlace): string =>
  'file' in place ? realPathOf(place.file) : `postgres:${place.database}`;

function recordedDatabaseOf(url: string): RecordedPlace {
  // A list of hosts is not a valid URL.
  const [hosts = ''] = /\/\/[^/?#]*/.exec(url) ?? [];
  const { pathname, searchParams } = new URL(url.replace(hosts, '//host'));
  return {
    database: searchParams.get('dbname') ?? pathname.slice(1),
    server: hosts.slice(Math.max(2, hosts.lastIndexOf('@') + 1)),
    schema: searchParams.get('schema') ?? '',
  };
}

/** Data without a record is in the SQLite file that the service would use with fewer variables. */
function unrecordedFileOf(service: string, variables: Variables): RecordedPlace | undefined {
  const file = [variables.DATABASE_FILE, undefined]
    .map((each) => databasePlace(service, { ...variables, DATABASE_URL: undefined, DATABASE_FILE: each }))
    .flatMap((place) => ('file' in place ? resolve(place.file) : []))
    .find((each) => !isSqliteFileGone(each));
  return file === undefined ? undefined : { file };
}
