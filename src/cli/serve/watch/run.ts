import { randomBytes } from 'node:crypto';
import { planServicePlacement } from '../../../servers/serve/index.ts';
import { DevelopmentPostgres } from '../../development-postgres.ts';
import { type CommandInvocation, exitCodes } from '../../invocation.ts';
import type { LoadedProject } from '../../project.ts';
import { watchParentProcesses } from '../../up/driver/parents.ts';
import { onStopSignals } from '../../up/driver/signals.ts';
import { addressOf } from '../address.ts';
import { HeldPort } from './port.ts';
import { ServeReloader } from './reloader.ts';
import { forDevelopment, ignoredDataVariables } from './topology.ts';
import type { ServedProject } from './wire.ts';

/** `holdfast serve --watch`. Resolves to the exit code, after a signal. */
export async function serveAndWatch(
  { topology, configFile, dataFolder }: LoadedProject,
  { systems, only }: Pick<ServedProject, 'systems' | 'only'>,
  { environment, out }: Pick<CommandInvocation, 'environment' | 'out'>,
): Promise<number> {
  const say = (text: string): void => out.lines(text.split('\n'));

  // This throws for a config that `serve` cannot run.
  const { hasRoutes, remote } = planServicePlacement(forDevelopment(topology), only, environment);
  for (const service of hasRoutes ? remote.keys() : []) {
    say(`${service} is listed under serve.separate. Run it with: npx holdfast serve ${service} --watch`);
  }

  for (const name of Object.keys(ignoredDataVariables).filter((each) => environment[each])) {
    say(
      `${name} is ignored, as under holdfast up. The data is in ${dataFolder}: --data names another folder.`,
    );
  }

  const port = new HeldPort();
  const configuredAddress = addressOf(topology, environment);
  const address = { ...configuredAddress, port: await port.listen(configuredAddress) };

  await using postgres = new DevelopmentPostgres(dataFolder, 'up');
  const reloader = new ServeReloader({
    ...{ port, configuredAddress, postgres, say },
    project: { configFile, dataFolder, systems, only, address },
    // Each process would make a key of its own, and what was signed with it would not survive a reload.
    environment: {
      ...environment,
      CLUSTER_KEY: environment.CLUSTER_KEY || randomBytes(32).toString('hex'),
    },
  });

  const stopping = Promise.withResolvers<unknown>();
  onStopSignals(environment, stopping.resolve, () => reloader.kill());
  watchParentProcesses(environment, () => stopping.resolve(undefined));

  reloader.start();
  await stopping.promise;
  await reloader.stop();
  return exitCodes.fine;
}
