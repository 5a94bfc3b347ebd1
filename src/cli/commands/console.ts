import { consoleTokenOf } from '../../operations/control/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { findRunning } from '../up/driver/control-client.ts';
import { findWorkspace } from '../workspace.ts';
import { deployedAt } from './cluster.ts';
import { notRunningText } from './not-running.ts';

/** `holdfast console`: prints only the URL, so that `xdg-open $(npx holdfast console)` works. */
export const run: RunCommand = async ({ options, folder, environment, out, err }) => {
  const { dataFolder } = findWorkspace(options, folder);
  const found = await findRunning(dataFolder);
  if (found.kind !== 'running') {
    const { key } = (await deployedAt(environment)) ?? {};
    if (key) {
      // In the console's container, PORT is also the port that is published or forwarded.
      const token = environment.CONSOLE_TOKEN || consoleTokenOf(key);
      out.line(`http://localhost:${environment.PORT || 8600}/?token=${token}`);
      return exitCodes.fine;
    }
    err.line(notRunningText(found, dataFolder));
    return exitCodes.failed;
  }
  if (found.list.console === null) {
    err.line('This topology has no console: its config says `console: false`.');
    return exitCodes.failed;
  }
  out.line(found.list.console);
  return exitCodes.fine;
};
