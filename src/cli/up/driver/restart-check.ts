import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { LaunchSettings, ProcessSpec } from '../../../operations/topology/index.ts';
import { limits } from '../../limits.ts';
import { launchProcess, nodeArguments } from './launch.ts';

const linker = new URL(`../linking/report-link-error${extname(import.meta.url)}`, import.meta.url);

/**
 * Throws `failed_precondition` if one of these processes could not start again, because a file of its command
 * line is gone or its modules do not link. None of its own code runs, so an error at run time is not found.
 */
export async function checkRestartable(
  specs: readonly ProcessSpec[],
  settings: LaunchSettings,
  transactionModules: readonly string[],
): Promise<void> {
  const oneOfEachService = new Map(specs.map((spec) => [spec.service, spec]));
  for (const [service, spec] of oneOfEachService) {
    const modules = spec.role === 'gateway' ? transactionModules : userModulesOf(spec);
    const problem = missingFileProblemOf(spec) ?? (await linkProblemOf(spec, modules, settings));
    if (problem === undefined) continue;

    const text = `Nothing was restarted, because ${service} could not start again. ${problem}`;
    throw new HoldfastError('failed_precondition', text);
  }
}

function userModulesOf({ program }: ProcessSpec): string[] {
  return program !== undefined && program.command === undefined ? [program.module] : [];
}

function missingFileProblemOf(spec: ProcessSpec): string | undefined {
  const preloads = nodeArguments({ ...spec, args: [] }).filter((word) => word.startsWith('file:'));
  const files = [process.execPath, ...[...preloads, spec.main].map((url) => fileURLToPath(url))];

  const missing = files.find((file) => !existsSync(file));
  return missing && `${missing} is gone: restore it, or stop holdfast up and start it again.`;
}

/** Only the linker's own report counts, so a check that is slow or cannot run refuses nothing. */
export async function linkProblemOf(
  spec: ProcessSpec,
  modules: readonly string[],
  settings: LaunchSettings,
): Promise<string | undefined> {
  const args = [fileURLToPath(spec.main), ...modules];
  const child = launchProcess({ ...spec, main: linker, args }, settings);
  child.stdout?.resume();
  child.stderr?.resume();

  let problem: string | undefined;
  child.on('message', (message) => {
    if (typeof message === 'string') problem = message;
  });

  const signal = AbortSignal.timeout(limits.sourceCheckMaxMs);
  await once(child, 'close', { signal }).catch(() => child.kill('SIGKILL'));
  return problem;
}
