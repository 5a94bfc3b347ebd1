import { dirname } from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import {
  checkOutRelease,
  compareReleases,
  type DeclaredRelease,
  MissingPgliteError,
  pglitePackageName,
  type ReleaseChange,
  readReleaseDeclarations,
} from '../../operations/releases/index.ts';
import { testedPackageVersions } from '../init/manifest.ts';
import { type CliCommandHandler, type CommandInvocation, commandError, exitCodes } from '../invocation.ts';
import { commandsForInstalling } from '../package-commands.ts';
import { requireProject } from '../project.ts';
import { runInterruptibly } from '../up/driver/signals.ts';

/** `holdfast diff <old>`, which needs only the config. */
export const runDiffCommand: CliCommandHandler = async (invocation) => {
  const { options, out, err, environment } = invocation;
  const { configFile } = await requireProject(invocation);
  const [before, after] = await runInterruptibly(environment, () => readReleases(invocation, configFile));
  const home = dirname(configFile);
  const all = await compareReleases(before, after, home).catch((error: unknown) => {
    throw error instanceof MissingPgliteError
      ? commandError(missingPgliteMessage(home, environment))
      : error;
  });

  const acceptedIds = options.accept?.match(/[^,\s]+/g) ?? ([] as string[]);
  const changes = all.filter(({ id }) => !acceptedIds.includes(id));
  const accepted = all.filter(({ id }) => acceptedIds.includes(id));
  for (const id of acceptedIds) {
    if (!accepted.some((change) => change.id === id))
      err.line(`Warning: --accept names ${id}, which was not found.`);
  }

  const isSafe = changes.every(({ severity }) => severity === 'warning');
  if (options.json) out.json({ passed: isSafe, changes, accepted });
  else showChanges(invocation, changes, accepted.length);
  return isSafe ? exitCodes.fine : exitCodes.failed;
};

function missingPgliteMessage(home: string, environment: NodeJS.ProcessEnv): string {
  const { addForDevelopment } = commandsForInstalling(home, environment);
  const version = testedPackageVersions()[pglitePackageName];
  return (
    'The migrations have to be checked on PostgreSQL, for which diff needs PGlite. Install it with:\n' +
    `${addForDevelopment} ${pglitePackageName}@${version}`
  );
}

async function readReleases(
  { args: [old = ''], folder, environment, err }: CommandInvocation,
  configFile: string,
): Promise<[before: DeclaredRelease, after: DeclaredRelease]> {
  const read = (file: string, which: string): Promise<DeclaredRelease> =>
    readReleaseDeclarations(file, environment).catch((error: unknown) => {
      throw commandError(`The ${which} release cannot be loaded. ${describeError(error)}`);
    });

  const older = checkOutRelease(old, folder, configFile);
  if (older.warning !== undefined) err.line(`Warning: ${older.warning}`);
  const before = await read(older.configFile, 'old').finally(older.remove);
  return [before, await read(configFile, 'new')];
}

function showChanges(
  { args: [old], out }: CommandInvocation,
  changes: readonly ReleaseChange[],
  acceptedCount: number,
): void {
  const breaking = changes.filter(({ severity }) => severity === 'breaking');
  const warnings = changes.filter(({ severity }) => severity === 'warning');
  for (const { id, severity, problem, remedy } of [...breaking, ...warnings]) {
    const heading = severity === 'breaking' ? out.bold(`Breaks ${id}`) : `Warning for ${id}`;
    out.lines([heading, `  ${problem}`, `  Remedy: ${remedy}`, '']);
  }

  const { length } = breaking;
  const besides = acceptedCount > 0 ? `, besides ${acceptedCount} accepted` : '';
  out.line(`${length || 'No'} breaking ${length > 1 ? 'changes' : 'change'} since ${old}${besides}.`);
  if (length > 0) out.line(`If one is intended, name it: --accept ${breaking[0]?.id}`);
}
