import { dirname, join, resolve } from 'node:path';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { describeError, shellQuote } from '../../../foundation/std/index.ts';
import { claimData, dataDirOf, dataHomeAt } from '../../../storage/data-folder/index.ts';
import { CopyTarget, copyRows } from '../../../storage/database/copy/index.ts';
import { DevelopmentPostgres } from '../../development-postgres.ts';
import { type CommandInvocation, commandError, exitCodes } from '../../invocation.ts';
import type { LoadedProject } from '../../project.ts';
import type { TerminalOutput } from '../../terminal/output.ts';
import { ProgressBar } from '../../terminal/progress.ts';
import { formatPlainTable } from '../../terminal/table.ts';
import { moveSourcesAside } from './aside.ts';
import { planCopy } from './plan.ts';
import { type OpenMove, openSources } from './sources.ts';
import { migrateLibraries, prepareTargets } from './targets.ts';

interface Copy extends OpenMove {
  readonly target: CopyTarget;
}

/** `holdfast db copy`: moves all services together, because their events and sagas refer to each other. */
export async function copyDatabases(
  project: LoadedProject,
  { environment, out }: CommandInvocation,
): Promise<number> {
  const { dataFolder } = project;
  const home = dirname(project.configFile);
  const dataDir = dataDirOf(environment, home);
  process.once('exit', claimData(dataFolder, { command: 'db copy', dataDir }));
  // Relative paths in the variables begin where the services run.
  process.chdir(home);

  await using resources = new AsyncDisposableStack();
  const development = resources.use(new DevelopmentPostgres(dataFolder, 'db'));
  const { moves, staying } = await planCopy(project, environment, development);
  const opened = openSources(moves, resources);

  const host = nodeHost({ faultsAllowed: false });
  const copies: Copy[] = [];
  try {
    await prepareTargets(opened, project, environment, host);
    for (const move of opened) {
      const target = resources.use(await CopyTarget.open({ url: move.url, service: move.name, host }));
      copies.push({ ...move, target });
    }
    await copyAll(await withoutFinishedCopies(copies, out), out);
  } catch (error) {
    throw commandError(`${describeError(error)}\nNothing has moved: the data is still in SQLite.`);
  }

  const root = dataHomeAt(dataFolder, dataDir).dataDir ?? join(dataFolder, 'data');
  const wayBack = await switchOver(copies, root).catch((error: unknown) => {
    throw commandError(`${describeError(error)}\nAll rows are copied. Repeat the command to end the move.`);
  });

  const option = dataFolder === resolve('.holdfast') ? '' : ` --data ${shellQuote(dataFolder)}`;
  printResult(copies, staying, [...wayBack, `npx holdfast db accept${option}`], out);
  return exitCodes.fine;
}

/** Closes SQLite to the services, and opens PostgreSQL. Resolves to the commands that move the files back. */
async function switchOver(copies: readonly Copy[], root: string): Promise<string[]> {
  // The records change first, so that the two databases of a service are never both open to it.
  for (const { record, file } of copies) record?.beginMove(file);
  for (const { target, source } of copies) await target.finish(source.fingerprint);

  const wayBack = moveSourcesAside(copies, root);
  for (const { record } of copies) record?.save();
  return wayBack;
}

/** A copy that was killed as it ended has only to end. Throws if PostgreSQL has a copy of other data. */
async function withoutFinishedCopies(copies: readonly Copy[], out: TerminalOutput): Promise<Copy[]> {
  const due: Copy[] = [];
  for (const copy of copies) {
    const { name, record, source, target } = copy;
    if (!(await target.isFinished())) {
      due.push(copy);
      continue;
    }
    // While a move is recorded, the service cannot open its file.
    if (!record?.isMovingHere) await naming(name, target.checkSource(source.fingerprint));
    out.line(`${name} was copied to this database before, and keeps the rows that it has there.`);
  }
  return due;
}

async function copyAll(copies: readonly Copy[], out: TerminalOutput): Promise<void> {
  const total = rowCountOf(copies);
  const progress = new ProgressBar(out);
  let doneCount = 0;

  try {
    for (const copy of copies) {
      const { name, source, tables, target } = copy;
      const onProgress = (table: string, count: number): void =>
        progress.show(
          (doneCount + count) / total,
          `${doneCount + count} of ${total} rows, at ${name} ${table}`,
        );

      await naming(name, migrateLibraries(copy, target));
      await naming(name, copyRows(source, target.database, { service: name, tables, onProgress }));
      doneCount += rowCountOf([copy]);
    }
  } finally {
    progress.end();
  }
}

const rowCountOf = (copies: readonly Copy[]): number =>
  copies.flatMap(({ tables }) => tables).reduce((sum, { rowCount }) => sum + rowCount, 0);

const naming = <T>(name: string, work: Promise<T>): Promise<T> =>
  work.catch((error: unknown) => {
    throw commandError(`${name}: ${describeError(error)}`);
  });

function printResult(
  copies: readonly Copy[],
  staying: readonly string[],
  wayBack: readonly string[],
  out: TerminalOutput,
): void {
  const isPrivate = copies.every(({ record }) => record?.isPrivate);
  const start = isPrivate ? 'with: npx holdfast up' : 'with the same DATABASE_URL.';
  const undo = isPrivate ? "remove engine: 'postgresql'" : 'remove DATABASE_URL';

  out.line(`Copied and compared ${rowCountOf(copies)} rows. Start the services ${start}`);
  if (staying.length > 0)
    out.line(`These have no DATABASE_URL, and stay on SQLite: ${staying.join(', ')}.`);
  out.line(
    'The SQLite files were moved aside, and backups leave them out. To go back to them, without what',
  );
  out.line(`is written from now on, stop the services, ${undo}, and run:`);
  for (const command of wayBack) out.exact(`  ${command}`);

  const rows = copies.flatMap(({ name, tables }) =>
    tables.map((table) => [name, table.name, String(table.rowCount)]),
  );
  out.lines(['', ...formatPlainTable(out, 'SERVICE,TABLE,ROWS', rows)]);
}
