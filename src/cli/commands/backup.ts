import { randomUUID } from 'node:crypto';
import { rmSync, statSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { dirname, join, resolve, sep } from 'node:path';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { verifyBackupArchive, writeBackupArchive } from '../backup/archive.ts';
import { syncFolder } from '../backup/files.ts';
import { openProjectDataLocation } from '../backup/open-site.ts';
import { runWithServicesStopped } from '../backup/pause.ts';
import type { ProjectDataLocation } from '../backup/site.ts';
import { backedUpFolders } from '../backup/up-site.ts';
import { type CliCommandHandler, type CommandInvocation, commandError, exitCodes } from '../invocation.ts';

/** The command `holdfast backup <file>`, which writes the project's data to an archive. */
export const runBackupCommand: CliCommandHandler = async (invocation) => {
  const { args, folder, out, err } = invocation;
  const [name = ''] = args;
  const file = resolve(folder, name);
  try {
    checkDestination(file, invocation);
    const site = await openProjectDataLocation(invocation);
    if (site === undefined) return exitCodes.failed;
    const problem = await backUp(site, file);
    const size = `${(statSync(file).size / 2 ** 20).toFixed(1)} MiB`;
    out.line(`Wrote and verified ${name} (${size}), a backup of ${site.name}.`);
    if (site.elsewhere.length > 0) {
      err.line(`It lacks the databases of ${site.elsewhere.join(', ')}, which are kept elsewhere.`);
    }
    if (problem === undefined) return exitCodes.fine;
    err.line(`Not everything that was stopped for it is ready again: ${problem}`);
  } catch (error) {
    err.line(`No backup was written. ${describeError(error)}`);
  }
  return exitCodes.failed;
};

function checkDestination(file: string, { options, dataFolder }: CommandInvocation): void {
  if (backedUpFolders.some((store) => `${file}${sep}`.startsWith(join(dataFolder, store, sep)))) {
    throw commandError(`${file} is inside the data that it would hold: choose another folder.`);
  }
  if (!statSync(dirname(file), { throwIfNoEntry: false })?.isDirectory()) {
    throw commandError(`There is no folder ${dirname(file)}.`);
  }
  const existing = statSync(file, { throwIfNoEntry: false });
  if (existing?.isFile() === false)
    throw commandError(`${file} is not a regular file: give the archive a name.`);
  if (existing && !options.yes)
    throw commandError(`${file} exists: choose another name, or replace it with --yes.`);
}

/** Resolves to what went wrong when the services were started again, if anything. */
async function backUp(site: ProjectDataLocation, file: string): Promise<string | undefined> {
  const { kind, project, services } = site;
  const { stores, pause, entriesOf, stoppedState } = await site.planBackup();
  const draft = `${file}.${randomUUID().slice(0, 8)}.partial`;
  const handle = await open(draft, 'wx+', 0o600);
  try {
    const problem = await runWithServicesStopped({ ...pause, draft }, async () => {
      const before = await stoppedState();
      const createdAt = new Date().toISOString();
      await writeBackupArchive(handle, { kind, project, services, createdAt, stores }, entriesOf);
      if (before !== undefined && before === (await stoppedState())) return;
      throw new HoldfastError('aborted', 'A service was started during the copy. Try again.');
    });
    await verifyBackupArchive(handle, 'The archive');
    await rename(draft, file);
    await syncFolder(dirname(file));
    return problem;
  } finally {
    await handle.close();
    rmSync(draft, { force: true });
  }
}
