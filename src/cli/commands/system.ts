import { describeError } from '../../foundation/std/index.ts';
import { type ProcessStatusRow, registeredProcesses } from '../../operations/control/index.ts';
import type { SystemCommand, Topology } from '../../operations/topology/index.ts';
import { type CommandInvocation, commandError, exitCodes } from '../invocation.ts';
import { findRunningSupervisor } from '../up/driver/control-client.ts';
import { clusterAddressesFromEnv } from './cluster.ts';
import { commandContext } from './context.ts';

/** Runs a command that a system contributes. */
export async function runCustomSubcommand(
  command: SystemCommand,
  topology: Topology,
  invocation: CommandInvocation,
): Promise<number> {
  const deployed = await deployedProcesses(invocation);
  const { context, progress } = await commandContext(topology, invocation, deployed);
  try {
    return (await command.run(context)) ?? exitCodes.fine;
  } catch (error) {
    throw commandError(describeError(error));
  } finally {
    progress.end();
  }
}

/** Returns the processes of the deployment that the environment names, unless `holdfast up` runs here. */
async function deployedProcesses({
  dataFolder,
  environment,
  err,
}: CommandInvocation): Promise<ProcessStatusRow[]> {
  const place = await clusterAddressesFromEnv(environment);
  if (place === undefined) return [];

  const found = await findRunningSupervisor(dataFolder);
  if (found.kind === 'running') return [];

  try {
    return await registeredProcesses(place);
  } catch (error) {
    err.line(`${describeError(error)} The addresses in the config are used instead.`);
    return [];
  }
}
