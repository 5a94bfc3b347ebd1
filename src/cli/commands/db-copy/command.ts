import { dirname } from 'node:path';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { describeError } from '../../../foundation/std/index.ts';
import { claimData, dataDirOf } from '../../../storage/data-folder/index.ts';
import {
  CopyTarget,
  copyRows,
  editedMigrationAdvice,
  keysNotGenerated,
} from '../../../storage/database/copy/index.ts';
import { DevelopmentPostgres } from '../../development-postgres.ts';
import { type CommandInvocation, commandError, exitCodes } from '../../invocation.ts';
import type { LoadedProject } from '../../project.ts';
import type { TerminalOutput } from '../../terminal/output.ts';
import { ProgressBar } from '../../terminal/progress.ts';
import { formatPlainTable } from '../../terminal/table.ts';
import { confirm } from '../confirm.ts';
import { type CopyPlan, planCopy } from './plan.ts';
import { openSources } from './sources.ts';
import { type Copy, switchOver } from './switch-over.ts';
import { migrateLibraries, prepareTargets } from './targets.ts';

/** `holdfast db copy`: moves all services together, because their events and sagas refer to each other. */
export async function copyDatabases(
  project: LoadedProject,
  invocation: CommandInvocation,
): Promise<number> {
  const { environment, out } = invocation;
  const { dataFolder } = project;
  const home = dirname(project.configFile);
  const dataDir = dataDirOf(environment, home);
  process.once('exit', claimData(dataFolder, { command: 'db copy', dataDir }));
  // Relative paths in the variables begin where the services run.
  process.chdir(home);

  await using resources = new AsyncDisposableStack();
  const development = resources.use(new DevelopmentPostgres(dataFolder, 'db'));
  const plan = await planCopy(project, environment, development);
  const opened = openSources(plan.moves, resources);

  const host = nodeHost({ faultsAllowed: false });
  const copies: Copy[] = [];
  let due: Copy[];
  try {
    out.lines(await prepareTargets(opened, project, environment, host));
    for (const move of opened) {
      const target = resources.use(await CopyTarget.open({ url: move.url, service: move.name, host }));
      copies.push({ ...move, target });
    }
    due = await withoutFinishedCopies(copies, plan, out);
    await confirmKeys(due, invocation);
    await copyAll(due, out);
  } catch (error) {
    throw commandError(`${describeError(error)}\nNothing has moved: the data is still in SQLite.`);
  }

  await switchOver(copies, plan.begun).catch((error: unknown) => {
    throw commandError(`${describeError(error)}\nAll rows are copied. Repeat the command to end the move.`);
  });

  printResult(due, plan, out);
  return exitCodes.fine;
}

/** A copy that was killed as it ended has only to end. Throws if PostgreSQL has a copy of other data. */
async function withoutFinishedCopies(
  copies: readonly Copy[],
  { moves, begun }: CopyPlan,
  out: TerminalOutput,
): Promise<Copy[]> {
  const isResumed = [...moves, ...begun].some(({ record }) => record?.isMovingHere);
  const due: Copy[] = [];
  for (const copy of copies) {
    const { name, record, source, target } = copy;
    if (!(await target.isFinished())) {
      due.push(copy);
      continue;
    }
    // While a move is recorded, the service cannot open its file, and neither can `serve`.
    const isUnchanged = record?.isMovingHere ?? isResumed;
    if (!isUnchanged) await naming(name, target.checkSource(source.fingerprint));
    out.line(`${name} was copied to this database before, and keeps the rows that it has there.`);
  }
  return due;
}

/** Only the program knows whether it gives its own ids, so the user is asked. */
async function confirmKeys(copies: readonly Copy[], invocation: CommandInvocation): Promise<void> {
  const lines: string[] = [];
  for (const { name, tables, target } of copies) {
    const keys = await naming(name, keysNotGenerated(target.database, tables));
    if (keys.length > 0) lines.push(`  ${name}: ${keys.join(', ')}`);
  }
  if (lines.length === 0) return;

  if (invocation.options.yes)
    return invocation.out.lines([
      'The program must give these keys, which PostgreSQL does not generate:',
      ...lines,
    ]);

  const warning = [
    'SQLite generates these keys and PostgreSQL does not, so an insert that leaves one out would fail:',
    ...lines,
    'In the migrations, declare such a column as {id} or with a default, and then name an empty database.',
    editedMigrationAdvice,
    'The copy can go on as it is if the program gives its own ids.',
  ];
  await confirm(warning.join('\n'), invocation);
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

      using _ = useTimeZone(copy.timeZone);
      await naming(name, migrateLibraries(copy, target));
      await naming(name, copyRows(source, target.database, { service: name, tables, onProgress }));
      doneCount += rowCountOf([copy]);
    }
  } finally {
    progress.end();
  }
}

/** The copy judges a TIMESTAMP by how this process reads it, so the process takes the service's zone. */
function useTimeZone(zone: string | undefined): Disposable {
  const set = (value: string | undefined): void => {
    if (value === undefined) delete process.env.TZ;
    else process.env.TZ = value;
  };
  const before = process.env.TZ;
  set(zone ?? before);
  return { [Symbol.dispose]: () => set(before) };
}

const rowCountOf = (copies: readonly Copy[]): number =>
  copies.flatMap(({ tables }) => tables).reduce((sum, { rowCount }) => sum + rowCount, 0);

const naming = <T>(name: string, work: Promise<T>): Promise<T> =>
  work.catch((error: unknown) => {
    throw commandError(`${name}: ${describeError(error)}`);
  });

function printResult(
  copies: readonly Copy[],
  { moves, begun, staying }: CopyPlan,
  out: TerminalOutput,
): void {
  const isPrivate = [...moves, ...begun].every(({ record }) => record?.isPrivate ?? true);
  const start = isPrivate ? 'with: npx holdfast up' : 'with the same DATABASE_URL.';
  const undo = isPrivate ? "remove engine: 'postgresql'" : 'remove DATABASE_URL';

  const done =
    copies.length > 0 ? `Copied and compared ${rowCountOf(copies)} rows.` : 'The move has ended.';
  out.line(`${done} Start the services ${start}`);
  if (staying.length > 0)
    out.line(`These have no DATABASE_URL, and stay on SQLite: ${staying.join(', ')}.`);
  out.line(
    'The SQLite files were moved aside, and backups leave them out. To go back to them, without what',
  );
  out.line(`is written from now on, stop the services, ${undo}, and run:`);
  out.exact('  npx holdfast db accept');

  const rows = copies.flatMap(({ name, tables }) =>
    tables.map((table) => [name, table.name, String(table.rowCount)]),
  );
  if (rows.length > 0) out.lines(['', ...formatPlainTable(out, 'SERVICE,TABLE,ROWS', rows)]);
}
