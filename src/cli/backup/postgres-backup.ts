import { mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import {
  type DatabaseLocation,
  type DatabaseRecord,
  describeLocation,
} from '../../storage/data-folder/index.ts';
import { isSameLocation } from '../../storage/database/database-record/index.ts';
import { DumpSource, requireClientProgram } from '../../storage/database/dump/index.ts';
import { commandError } from '../invocation.ts';
import { limits } from '../limits.ts';
import type { TerminalOutput } from '../terminal/output.ts';
import { ProgressBar } from '../terminal/progress.ts';
import { type DumpedDatabase, dumpEntryNamesOf } from './archive.ts';
import { connectToDatabases, type VariablesByService } from './postgres-databases.ts';

/** The services on PostgreSQL. One has no record if only the variables say so. */
type Records = ReadonlyMap<string, DatabaseRecord | undefined>;

interface Source {
  readonly source: DumpSource;
  readonly services: string[];
}

/** The PostgreSQL part of a backup. Each of its failures names the way to a backup without it. */
export class PostgresBackup {
  readonly #sources: readonly Source[];
  readonly #records: Records;

  static open(
    records: Records,
    variables: VariablesByService,
    resources: AsyncDisposableStack,
  ): Promise<PostgresBackup> {
    return namingOption(async () => {
      requireClientProgram('pg_dump');
      const databases = await connectToDatabases([...records.keys()], variables, resources);
      for (const [service, location] of databases.flatMap(({ locations }) => [...locations]))
        checkLocation(service, records.get(service), location);

      const sources = databases.map(({ connection, locations }) => ({
        source: new DumpSource(connection),
        services: [...locations.keys()],
      }));
      return new PostgresBackup(sources, records);
    });
  }

  private constructor(sources: readonly Source[], records: Records) {
    this.#sources = sources;
    this.#records = records;
  }

  /** Makes this the moment that the dumps show. */
  async pin(): Promise<void> {
    await namingOption(() => Promise.all(this.#sources.map(({ source }) => source.pin())));
  }

  /** Writes the entries of the archive's store into a new folder. */
  dumpInto(folder: string, out: TerminalOutput): Promise<DumpedDatabase[]> {
    return namingOption(async () => {
      const databases: DumpedDatabase[] = [];
      for (const each of this.#sources) databases.push(await this.#describe(each));

      mkdirSync(folder, { mode: 0o700 });
      for (const [index, { source }] of this.#sources.entries()) {
        const { dump, contents } = dumpEntryNamesOf(index);
        const files = { dump: join(folder, dump), contents: join(folder, contents) };
        await showingGrowth(files.dump, `Dumping "${databases[index]?.name}"`, out, source.dump(files));
      }
      return databases;
    });
  }

  /** Throws if the database lacks the data of a service that has started on it. */
  async #describe({ source, services }: Source): Promise<DumpedDatabase> {
    const { name, tableCount } = await source.facts();
    for (const service of services) {
      const record = this.#records.get(service);
      if (record === undefined || record.state === 'accepted') continue;

      const problem = await source.problemOf(
        service,
        record.state === 'in use' ? record.restoreId : undefined,
      );
      if (problem === undefined) continue;
      throw commandError(
        `The PostgreSQL database "${name}" ${problem}. Check DATABASE_URL, or restore a backup. ` +
          `To go on without that data: npx holdfast db accept ${service}`,
      );
    }
    return { name, services, tableCount };
  }
}

async function showingGrowth(
  file: string,
  title: string,
  out: TerminalOutput,
  work: Promise<void>,
): Promise<void> {
  const progress = new ProgressBar(out);
  const show = (): void => {
    const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
    if (size >= limits.progressBytesMin)
      progress.count(`${title}: ${Math.floor(size / 2 ** 20)} MiB written`);
  };

  const timer = setInterval(show, limits.progressPeriodMs);
  try {
    await work;
    show();
  } finally {
    clearInterval(timer);
    progress.end();
  }
}

/** Another database, such as a rehearsal's, may have the same tables. */
function checkLocation(
  service: string,
  record: DatabaseRecord | undefined,
  location: DatabaseLocation,
): void {
  if (record === undefined || isSameLocation(record.location, location)) return;

  throw commandError(
    `${service} has its data in ${describeLocation(record.location)}, but DATABASE_URL names ` +
      `${describeLocation(location)}. Correct it. If the data has moved, start the service there first.`,
  );
}

async function namingOption<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw commandError(`${describeError(error)}\nTo back up only the files, add --without-postgresql.`);
  }
}
