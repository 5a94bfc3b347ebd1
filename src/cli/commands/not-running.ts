import { describeError } from '../../foundation/std/index.ts';
import { commandError } from '../invocation.ts';
import { findRunningSupervisor, type SupervisorLookupResult } from '../up/driver/control-client.ts';
import { supervisorPidFilePath } from '../up/driver/run-file.ts';

/** Finds the running `up`. Throws if there is none that responds. */
export async function requireRunningSupervisor(
  dataFolder: string,
): Promise<Extract<SupervisorLookupResult, { kind: 'running' }>> {
  const found = await findRunningSupervisor(dataFolder);
  if (found.kind !== 'running') throw commandError(supervisorNotRunningText(found, dataFolder));
  return found;
}

/** Explains why no `up` can be reached, and the remedy. */
export function supervisorNotRunningText(
  found: Exclude<SupervisorLookupResult, { kind: 'running' }>,
  dataFolder: string,
): string {
  switch (found.kind) {
    case 'nothing':
      return 'Nothing runs here. Start it with: npx holdfast up';
    case 'dead':
      return (
        `holdfast up (pid ${found.record.pid}) was killed, and what it ran ended with it. ` +
        'Start it again with: npx holdfast up'
      );
    case 'silent':
      return (
        `holdfast up (pid ${found.record.pid}) does not respond for ${dataFolder}. ` +
        'It may be paused or very busy.'
      );
    case 'locked':
      return (
        `holdfast up (pid ${found.record.pid}) cannot be queried. ${found.why} ` +
        `Put the old key back, or stop it with: kill ${found.record.pid}`
      );
    case 'unreadable':
      return (
        `${supervisorPidFilePath(dataFolder)} cannot be read (${describeError(found.error)}), ` +
        'and no running holdfast up has mended it. Start one with: npx holdfast up'
      );
  }
}
