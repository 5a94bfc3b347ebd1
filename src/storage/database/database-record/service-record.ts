/** The record of a service's database stops a start that would leave its data behind. */

import { existsSync } from 'node:fs';
import { join, sep } from 'node:path';
import { must } from '../../../foundation/std/index.ts';
import {
  type CopiedFile,
  type DatabaseLocation,
  type DatabaseRecord,
  type DataHome,
  dataHomeOf,
  findCopiedFile,
  hasSqliteParts,
  isSqliteFileGone,
  moveFileBack,
  noteLastLocation,
  readDatabaseRecord,
  readDatabaseRecords,
  readLastLocation,
  renewDataIdentity,
  renewRestoreId,
  writeDatabaseRecord,
} from '../../data-folder/index.ts';
import type { Migrations } from '../migrations/list.ts';
import type { PostgresExpectations, WrongDatabaseError } from '../wrong-database-error.ts';
import {
  type DataState,
  decide,
  type RecordCommand,
  type RecordDecision,
  type Target,
} from './core/decide.ts';
import { type RefusalReason, wrongDatabaseError } from './refusals.ts';
import {
  hasHistoryIn,
  isExistingFile,
  isSameLocation,
  selectedLocationOf,
  sqliteFileOf,
  unrecordedFileOf,
  type Variables,
} from './selected-location.ts';

/** What `db accept` has done for a service. */
export interface Acceptance {
  readonly kind: 'accepted' | 'went back';
  readonly location: DatabaseLocation;
}

/** What `db copy` has to do for a service. A file that is `aside` was copied by an interrupted command. */
export interface CopyTask {
  readonly file: string;
  readonly isAside: boolean;
}

/** The record of one service, and the database that its variables select. It carries out `decide`. */
export class ServiceDatabaseRecord {
  readonly #service: string;
  /** The service's name in the config, which names its record. */
  readonly #name: string;
  readonly #dataFolder: string;
  /** Undefined for a service that `node` starts without a DATA_DIR. Only its last location is noted. */
  readonly #home: DataHome | undefined;
  readonly #target: DatabaseLocation;
  /** Whether no variable names the target, which is then the default SQLite file. */
  readonly #isDefault: boolean;
  /** Whether the target is in the private server of `up`, which is never recorded. */
  readonly isPrivate: boolean;
  readonly #record: DatabaseRecord | undefined;
  /** Where the data is: the recorded location, or without a record, an existing SQLite file. */
  readonly #current: DatabaseLocation | undefined;
  /** The SQLite file that the service has, had, or would have without a URL. */
  readonly #file: string | undefined;

  /** Returns undefined if the database is not recorded: it is a test's, in memory, or one of `--engines`. */
  static read(service: string, variables: Variables): ServiceDatabaseRecord | undefined {
    const dataFolder = variables.HOLDFAST_DATA_FOLDER || variables.HOLDFAST_DEFAULT_FOLDER;
    const target = selectedLocationOf(service, variables);
    if (!dataFolder || target === undefined || variables.HOLDFAST_PLACES === 'off') return undefined;
    return new ServiceDatabaseRecord(service, variables, dataFolder, target);
  }

  private constructor(service: string, variables: Variables, dataFolder: string, target: DatabaseLocation) {
    this.#service = service;
    this.#name = variables.HOLDFAST_SERVICE || service;
    this.#dataFolder = dataFolder;
    this.#home = dataHomeOf(variables);
    this.isPrivate = variables.HOLDFAST_PLACES === 'private';
    this.#target = this.isPrivate ? { ...target, server: join(dataFolder, 'postgres') } : target;
    this.#isDefault = isDefaultFile(target, variables);

    const record = this.#home && readDatabaseRecord(this.#home, this.#name);
    const current = record?.location ?? (this.#home && unrecordedFileOf(service, variables));
    this.#record = record;
    this.#current = current;

    if (record?.state === 'moving') this.#file = record.source;
    else this.#file = current && 'file' in current ? current.file : sqliteFileOf(service, variables);
  }

  get isRecorded(): boolean {
    return this.#record !== undefined;
  }

  /** Whether anything says where the service has data. */
  get isKnown(): boolean {
    return this.#current !== undefined || readLastLocation(this.#dataFolder, this.#name) !== undefined;
  }

  /** Whether `db copy` was interrupted in its last step. The service has not started since. */
  get isMoving(): boolean {
    return this.#record?.state === 'moving';
  }

  /** Whether that copy went to the database that is now named. */
  get isMovingHere(): boolean {
    return this.isMoving && isSameLocation(this.#dataLocation, this.#target);
  }

  get isOnPostgres(): boolean {
    return this.#record !== undefined && !this.isMoving && 'database' in this.#record.location;
  }

  /** Whether the service's data should be in the PostgreSQL database that is now named. */
  get isOnThisDatabase(): boolean {
    return this.#record?.state === 'in use' && this.#targetKind() === 'same database';
  }

  /** Whether `db copy` has moved the service's file aside, and it is still there. */
  get isFileAside(): boolean {
    return this.#findCopiedFile() !== undefined;
  }

  get #restoreId(): string | undefined {
    return this.#record?.state === 'in use' ? this.#record.restoreId : undefined;
  }

  /**
   * Throws a `WrongDatabaseError` if the service must not open its database. If that depends on the contents
   * of a PostgreSQL database, it returns what that must have.
   */
  async check(
    migrations: Migrations,
    command: 'start' | 'migrate' | 'status',
  ): Promise<PostgresExpectations> {
    const decision = this.#decide(command);
    const target = this.#target;
    const refusalIfNew = decision === 'open' ? undefined : this.#refusal('has no tables', command);

    if ('database' in target) {
      const id = command === 'start' ? this.#restoreId : undefined;
      if (id === undefined) return { refusalIfNew };
      return { refusalIfNew, restore: { id, refusal: this.#refusal('is not the restored one', command) } };
    }

    if (refusalIfNew === undefined) return {};
    const hasTables =
      isExistingFile(target) &&
      (migrations.length === 0 || (await hasHistoryIn(target.file, this.#service)));
    if (hasTables) return {};
    throw refusalIfNew;
  }

  /** Records the database on which the service has started, or to which it has moved. */
  save(): void {
    if (this.isPrivate) return;

    this.#noteLastLocation(this.#target);
    const record = { state: 'in use', location: this.#target, restoreId: this.#restoreId } as const;
    try {
      if (this.#home !== undefined) writeDatabaseRecord(this.#home, this.#name, record);
    } catch {
      // A service on PostgreSQL must start on a read-only file system.
    }
  }

  /** Whether `accept` would lead back to the file that `db copy` has copied. */
  get hasWayBack(): boolean {
    return this.#decide('accept') === 'go back to the file';
  }

  /**
   * Lets the service go on in the database that it would now open. Returns undefined if the service has no
   * data yet, or still has its SQLite file.
   */
  accept(command: 'accept' | 'reset' = 'accept'): Acceptance | undefined {
    const home = this.#home;
    const decision = this.#decide(command);
    if (home === undefined || decision === 'nothing') return undefined;
    if (decision === 'go back to the file') return { kind: 'went back', location: this.#goBack(home) };

    // The identity comes first. Otherwise a failure would let a backup of new data replace that of the old.
    renewDataIdentity(home);
    if (this.isPrivate) {
      writeDatabaseRecord(home, this.#name, { state: 'left', location: this.#dataLocation });
    } else {
      writeDatabaseRecord(home, this.#name, { state: 'accepted', location: this.#target });
      this.#noteLastLocation(this.#target);
    }
    return { kind: 'accepted', location: this.#target };
  }

  /** The record changes last, so that an interrupted command leaves the service refused, and not empty. */
  #goBack(home: DataHome): DatabaseLocation {
    const file = must(this.#file, 'the file of a copy');
    // The file gives out again the ids that PostgreSQL has given, so their tokens must end.
    if (!this.isMoving) renewRestoreId(home);

    const copied = isSqliteFileGone(file) ? this.#findCopiedFile() : undefined;
    if (copied !== undefined) moveFileBack(copied);

    const location = { file: copied?.file ?? file };
    writeDatabaseRecord(home, this.#name, { state: 'in use', location });
    this.#noteLastLocation(location);
    return location;
  }

  /** Returns undefined if the service has no data in SQLite. Throws if a copy would get that wrong. */
  copyTask(): CopyTask | undefined {
    const decision = this.#decide('copy');
    if (decision === 'nothing') return undefined;
    return { file: must(this.#file, 'the file of a copy'), isAside: decision === 'end the move' };
  }

  /** Closes the copied file to the service. Call `save` once it has been moved aside. */
  beginMove(file: string): void {
    const home = must(this.#home, 'the folder of a file that was copied');
    if (this.isPrivate) {
      // No backup has the private server, so none may replace the last one of the file.
      renewDataIdentity(home);
      writeDatabaseRecord(home, this.#name, { state: 'left', location: { file } });
    } else {
      writeDatabaseRecord(home, this.#name, { state: 'moving', location: this.#target, source: file });
      this.#noteLastLocation(this.#target);
    }
  }

  /** Throws if the decision is a refusal. */
  #decide(command: RecordCommand): Extract<RecordDecision, string> {
    const decision = decide(this.#dataState(command), this.#targetKind(), command);
    if (typeof decision === 'string') return decision;
    throw this.#refusal(decision.refusal, command);
  }

  #dataState(command: RecordCommand): DataState {
    const current = this.#current;
    if (current === undefined)
      return { state: 'none', hasDataElsewhere: this.#lostLocation() !== undefined };

    return {
      state: this.#record?.state ?? 'unrecorded',
      engine: 'file' in current ? 'sqlite' : 'postgresql',
      file: presenceOf(this.#file),
      isFileAside: command === 'accept' && this.isFileAside,
    };
  }

  #targetKind(): Target {
    const current = this.#current;
    const target = this.#target;
    const isSame = current !== undefined && isSameLocation(current, target);
    if ('file' in target) return isSame ? 'same file' : 'other file';
    if (this.isPrivate) return 'private server';
    if (!isSame || 'file' in current) return 'other database';
    return target.schema && target.schema !== current.schema ? 'second tenant' : 'same database';
  }

  #findCopiedFile(): CopiedFile | undefined {
    if (this.#home === undefined || this.#file === undefined) return undefined;
    return findCopiedFile(this.#home, this.#name, this.#file);
  }

  /** Returns the last named location, if it has data that a new default file would hide. */
  #lostLocation(): DatabaseLocation | undefined {
    if (!this.#isDefault || isExistingFile(this.#target)) return undefined;

    const last = readLastLocation(this.#dataFolder, this.#name);
    return last !== undefined && ('database' in last || isExistingFile(last)) ? last : undefined;
  }

  get #dataLocation(): DatabaseLocation {
    return must(this.#current ?? this.#lostLocation(), 'the location of the data');
  }

  #noteLastLocation(location: DatabaseLocation): void {
    const isDefault = this.#isDefault && isSameLocation(location, this.#target);
    noteLastLocation(this.#dataFolder, this.#name, isDefault ? undefined : location);
  }

  #refusal(reason: RefusalReason, command: RecordCommand): WrongDatabaseError {
    return wrongDatabaseError(reason, {
      service: this.#name,
      command,
      current: this.#dataLocation,
      target: this.#target,
      file: this.#file,
      hasDataDir: this.#home?.dataDir !== undefined,
    });
  }

  /** Returns what is unusual about the database that the service opens. */
  warnings(): string[] {
    const home = this.#home;
    return home === undefined ? [] : [...this.#neighbourWarnings(home), ...this.#dataFolderWarnings(home)];
  }

  #neighbourWarnings(home: DataHome): string[] {
    const target = this.#target;
    if (!('file' in target)) return [];

    const neighbours = readDatabaseRecords(home)
      .filter(([other, { location }]) => other !== this.#name && isSameLocation(location, target))
      .map(([other]) => other);
    if (neighbours.length === 0) return [];
    const others = neighbours.join(', ');
    return [`${this.#name} shares ${target.file} with ${others}, and so every table of the same name.`];
  }

  /** Each DATA_DIR has its own records, so the data folder may have another set of data. */
  #dataFolderWarnings({ dataFolder, dataDir }: DataHome): string[] {
    const file = join(dataFolder, 'data', this.#name, `${this.#service}.sqlite`);
    if (dataDir === undefined || !existsSync(file) || isSameLocation({ file }, this.#target)) return [];
    return [`${this.#name} has other data in ${file}, which it does not use while DATA_DIR is set.`];
  }
}

function presenceOf(file: string | undefined): 'present' | 'only its log' | 'gone' {
  if (file === undefined || !hasSqliteParts(file)) return 'gone';
  return isSqliteFileGone(file) ? 'only its log' : 'present';
}

/** HOLDFAST_DEFAULT_FOLDER is the data folder of a start that was given no DATA_DIR. */
function isDefaultFile(location: DatabaseLocation, variables: Variables): boolean {
  const { HOLDFAST_DEFAULT_FOLDER: folder, DATABASE_FILE: named } = variables;
  if (!('file' in location) || named?.trim() || !folder) return false;
  return location.file.startsWith(join(folder, 'data', sep));
}
