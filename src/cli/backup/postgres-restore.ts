import * as consumers from 'node:stream/consumers';
import { describeError, must } from '../../foundation/std/index.ts';
import { describeLocation } from '../../storage/data-folder/index.ts';
import { LoadTarget, requireClientProgram, restoreIdFor } from '../../storage/database/dump/index.ts';
import { commandError } from '../invocation.ts';
import { limits } from '../limits.ts';
import type { TerminalOutput } from '../terminal/output.ts';
import { ProgressBar } from '../terminal/progress.ts';
import { type BackupManifest, type DumpedDatabase, dumpEntryNamesOf } from './archive.ts';
import type { ArchiveEntry } from './entries.ts';
import {
  type ConnectedDatabase,
  connectToDatabases,
  type VariablesByService,
} from './postgres-databases.ts';
import type { RestoredDatabases } from './site.ts';

interface Load {
  readonly target: LoadTarget;
  /** The target's name in messages. */
  readonly name: string;
  readonly services: readonly string[];
}

/** The PostgreSQL part of a restore. */
export class PostgresRestore {
  readonly restored: RestoredDatabases;
  /** In the order of the archive's dumps. */
  readonly #loads: readonly Load[];

  /** Changes nothing. Throws unless the variables name an empty database for each dump. */
  static async open(
    manifest: BackupManifest,
    variables: VariablesByService,
    resources: AsyncDisposableStack,
  ): Promise<PostgresRestore> {
    try {
      requireClientProgram('pg_restore');
      const { databases: dumps = [], project, createdAt } = manifest;
      const services = dumps.flatMap((dump) => dump.services).filter((service) => variables.has(service));
      const databases = await connectToDatabases(services, variables, resources);

      const facts = databases.map((database) => database.facts);
      const restoreId = restoreIdFor(`${project} ${createdAt}`, facts);
      const loads = dumps.map((dump) => loadOf(dump, databases, restoreId));
      const locations = new Map(databases.flatMap((database) => [...database.locations]));
      return new PostgresRestore(loads, { restoreId, locations, servicesWithTables: new Set() });
    } catch (error) {
      throw commandError(`${describeError(error)}\nTo restore only the files, add --without-postgresql.`);
    }
  }

  private constructor(loads: readonly Load[], restored: RestoredDatabases) {
    this.#loads = loads;
    this.restored = restored;
  }

  get names(): string[] {
    return this.#loads.map(({ name }) => name);
  }

  /** Loads the entries of the archive's store. No service starts on these databases until `end`. */
  async load(entries: AsyncIterable<ArchiveEntry>, out: TerminalOutput): Promise<void> {
    for (const { target } of this.#loads) await target.begin();

    let index = 0;
    let contents = '';
    for await (const { path, size, body } of entries) {
      const names = dumpEntryNamesOf(index);
      const load = this.#loads[index];
      if (body === undefined || load === undefined) break;

      if (path === names.contents) contents = await consumers.text(body);
      else if (path !== names.dump) break;
      else {
        await load.target.load(contents, withProgress(body, size, `Loading ${load.name}`, out));
        index++;
      }
    }
    if (index !== this.#loads.length) throw commandError('The archive lacks a dump that it lists.');

    for (const { target, services } of this.#loads) {
      for (const service of services)
        if (await target.hasTablesOf(service)) this.restored.servicesWithTables.add(service);
    }
  }

  async end(): Promise<void> {
    for (const { target } of this.#loads) await target.end();
  }
}

function loadOf(dump: DumpedDatabase, databases: readonly ConnectedDatabase[], restoreId: string): Load {
  const found = databases.filter(({ locations }) =>
    dump.services.some((service) => locations.has(service)),
  );
  const [database] = found;
  const isOwn = database?.locations.keys().every((service) => dump.services.includes(service));
  if (database === undefined || found.length > 1 || !isOwn) {
    throw commandError(
      `The backup has one database, "${dump.name}", for ${dump.services.join(', ')}. ` +
        'Give these services one empty database, which no other service has, in DATABASE_URL.',
    );
  }

  const { connection, facts, locations } = database;
  const name = describeLocation({
    ...must(locations.values().next().value, 'a service'),
    database: facts.name,
  });
  const target = new LoadTarget(connection, facts, restoreId, dump.tableCount);
  if (target.isUsable) return { target, name, services: dump.services };
  throw commandError(
    `A restore overwrites no table, and ${name} is not empty. ` +
      'Create an empty database, and name it in DATABASE_URL.',
  );
}

async function* withProgress(
  chunks: AsyncIterable<Uint8Array>,
  size: number,
  text: string,
  out: TerminalOutput,
): AsyncIterable<Uint8Array> {
  const progress = new ProgressBar(out);
  let byteCount = 0;
  try {
    for await (const chunk of chunks) {
      yield chunk;
      byteCount += chunk.length;
      if (size >= limits.progressBytesMin) progress.show(byteCount / size, text);
    }
  } finally {
    progress.end();
  }
}
