import { HoldfastError, must } from '../../foundation/std/index.ts';
import { type ProcessStatusRow, processUrlOf } from '../../operations/control/index.ts';
import type { CommandContext, Topology } from '../../operations/topology/index.ts';
import type { CommandInvocation } from '../invocation.ts';
import { ProgressBar } from '../terminal/progress.ts';
import { findRunningSupervisor, type SupervisorLookupResult } from '../up/driver/control-client.ts';
import { readClusterKey } from '../up/driver/data-folder.ts';

/**
 * Builds the context for a system's commands, with the running `up` if there is one. `deployed` are the
 * processes of a deployment, whose addresses replace the configured ones.
 */
export async function commandContext(
  topology: Topology,
  { args, dataFolder, environment, out, err }: CommandInvocation,
  deployed: readonly ProcessStatusRow[] = [],
): Promise<{
  readonly context: CommandContext;
  readonly found: SupervisorLookupResult;
  readonly progress: ProgressBar;
}> {
  const found = await findRunningSupervisor(dataFolder);
  const running = found.kind === 'running' ? found.list.processes : undefined;
  const live = running?.filter(({ pid }) => pid !== null) ?? topology.processes;
  const placesOf = (service: string): readonly string[] => {
    const registered = deployed.filter((each) => each.service === service && each.state === 'ready');
    if (registered.length > 0) return registered.map(processUrlOf);
    return live.filter((each) => each.service === service && each.port !== 0).map(processUrlOf);
  };
  const addressesOf = (service: string): readonly string[] => {
    const places = placesOf(service);
    if (places.length > 0) return places;
    if (!topology.processes.some((each) => each.service === service)) {
      throw new HoldfastError('not_found', `There is no service ${service}.`);
    }
    const start = running === undefined ? 'up' : `start ${service}`;
    throw new HoldfastError('unavailable', `${service} does not run. Start it with: npx holdfast ${start}`);
  };
  const progress = new ProgressBar(err);
  const context: CommandContext = {
    args,
    addressOf: (service) => must(addressesOf(service)[0], 'an address'),
    addressesOf,
    instancesOf: (service) =>
      (running ?? [])
        .filter((each) => each.service === service && each.pid !== null)
        .map((row) => ({ name: row.instance, address: processUrlOf(row) })),
    registries: placesOf('registry'),
    clusterKey: environment.CLUSTER_KEY || readClusterKey(dataFolder),
    dataFolder,
    running: found.kind === 'running',
    progress: (share, text) => progress.show(share, text),
    print: (line) => progress.above(() => out.line(line)),
    complain: (line) => progress.above(() => err.line(line)),
  };
  return { context, found, progress };
}
