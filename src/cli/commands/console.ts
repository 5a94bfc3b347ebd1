import { consoleTokenOf } from '../../operations/control/index.ts';
import { type CliCommandHandler, commandError } from '../invocation.ts';
import { findRunningSupervisor } from '../up/driver/control-client.ts';
import { clusterAddressesFromEnv } from './cluster.ts';
import { supervisorNotRunningText } from './not-running.ts';

/** `holdfast console`: prints only the URL, so that `xdg-open $(npx holdfast console)` works. */
export const runConsoleCommand: CliCommandHandler = async ({ dataFolder, environment, out }) => {
  const found = await findRunningSupervisor(dataFolder);
  if (found.kind === 'running') {
    const url = found.list.console;
    if (url === null) throw commandError('This topology has no console: its config says `console: false`.');
    out.line(url);
  } else {
    const { key } = (await clusterAddressesFromEnv(environment)) ?? {};
    if (!key) throw commandError(supervisorNotRunningText(found, dataFolder));
    // In the console's container, PORT is also the port that is published or forwarded.
    const token = environment.CONSOLE_TOKEN || consoleTokenOf(key);
    out.line(`http://localhost:${environment.PORT || 8600}/?token=${token}`);
  }
};
