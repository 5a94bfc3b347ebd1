import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { describeError } from '../../foundation/std/index.ts';
import { type BackupManifest, readBackupArchive, verifyBackupArchive } from '../backup/archive.ts';
import { openProjectDataLocation } from '../backup/open-site.ts';
import type { ProjectDataLocation } from '../backup/site.ts';
import {
  type CliCommandHandler,
  type CommandInvocation,
  commandError,
  exitCodes,
  UsageError,
} from '../invocation.ts';
import { runProcessAction } from './act.ts';

/**
 * `holdfast restore <file>` restores a backup. Given instance or service names, which have no dot or slash,
 * it undoes `eject` instead.
 */
export const runRestoreCommand: CliCommandHandler = async (invocation) => {
  const { args, options, folder, out, err } = invocation;
  const isBackup = options.compose || options.yes || options.name || args.some((arg) => /[./\\]/.test(arg));
  if (!isBackup) return runProcessAction('restore', invocation);
  const [name = ''] = args;
  if (args.length > 1) throw new UsageError(`Restore one archive, not ${args.length}.`);
  let isReplacing = false;
  try {
    const file = resolve(folder, name);
    if (!statSync(file, { throwIfNoEntry: false })?.isFile())
      throw commandError(`There is no file ${name}.`);
    const site = await openProjectDataLocation(invocation);
    if (site === undefined) return exitCodes.failed;
    if (site.contains?.(file))
      throw commandError(`${name} is inside the data that it would replace: move it.`);

    const archive = await open(file);
    const manifest = await verifyBackupArchive(archive, name);
    checkFit(name, manifest, site, options.name);
    const plan = await site.planRestore(manifest);
    const backup = `the backup of ${manifest.createdAt}`;
    if (plan.hasData) await confirm(`This replaces all data in ${site.name} with ${backup}.`, invocation);
    isReplacing = true;
    const next = await plan.replace((reader) => readBackupArchive(archive, reader));
    await archive.close();
    site.recordBackup?.(manifest.createdAt);
    out.line(`Restored ${backup}. ${next}`);
    if (site.elsewhere.length > 0) {
      err.line(`The databases of ${site.elsewhere.join(', ')} are kept elsewhere, and were not restored.`);
    }
    return exitCodes.fine;
  } catch (error) {
    err.line(describeError(error));
    err.line(isReplacing ? 'Fix that, and run the restore again.' : 'Nothing was changed.');
    return exitCodes.failed;
  }
};

function checkFit(
  name: string,
  manifest: BackupManifest,
  site: ProjectDataLocation,
  accepted: string | undefined,
): void {
  const { kind, project, services } = manifest;
  if (kind !== site.kind) {
    const advice = kind === 'up' ? 'holdfast up: leave out --compose' : 'a Compose stack: add --compose';
    throw commandError(`${name} is a backup of ${advice}.`);
  }
  if (project !== null && project !== (accepted ?? site.project)) {
    throw commandError(
      `${name} is a backup of another project. If that is intended, add --name ${project}`,
    );
  }
  if (!services.some((service) => site.services.includes(service))) {
    throw commandError(`${name} is a backup of ${services.join(', ')}, and this project has none of them.`);
  }
}

async function confirm(warning: string, { options, out }: CommandInvocation): Promise<void> {
  if (options.yes) return;
  if (!process.stdin.isTTY) throw commandError(`${warning} Add --yes to confirm that.`);
  out.write(`${warning}\nType yes to continue: `);
  const { value } = await createInterface({ input: process.stdin })[Symbol.asyncIterator]().next();
  if (value?.trim() !== 'yes') throw commandError('The restore was not confirmed.');
}
