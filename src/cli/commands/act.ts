import { HoldfastError } from '../../foundation/std/index.ts';
import type { Action } from '../../operations/control/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { forewarnings } from '../up/core/action-warnings.ts';
import { withUndo } from '../up/core/describe.ts';
import { findRunning } from '../up/driver/control-client.ts';
import { findWorkspace } from '../workspace.ts';
import { notRunningText } from './not-running.ts';

/** Returns the command for one action, which the running `up` carries out. */
export function actCommand(action: Action): RunCommand {
  return async ({ args, options, folder, out, err }) => {
    const { dataFolder } = findWorkspace(options, folder);
    const found = await findRunning(dataFolder);
    if (found.kind !== 'running') {
      err.line(notRunningText(found, dataFolder));
      return exitCodes.failed;
    }
    for (const line of forewarnings(action, found.list.processes, args)) err.line(line);
    try {
      const { results } = await found.client.act({ action, names: args });
      for (const result of results) (result.ok ? out : err).line(withUndo(result));
      return results.every(({ ok }) => ok) ? exitCodes.fine : exitCodes.failed;
    } catch (error) {
      const unknown = error instanceof HoldfastError && error.code === 'not_found';
      err.line(error instanceof HoldfastError ? error.message : 'holdfast up ended before it was done.');
      return unknown ? exitCodes.usage : exitCodes.failed;
    }
  };
}
