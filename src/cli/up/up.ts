import { randomUUID } from 'node:crypto';
import { isClusterKey } from '../../foundation/cluster-key/index.ts';
import { planDatabaseProcesses } from '../../operations/engines/index.ts';
import { fillPlaceholders } from '../../operations/topology/index.ts';
import { claimData } from '../../storage/data-folder/index.ts';
import { DevelopmentPostgres } from '../development-postgres.ts';
import { commandError } from '../invocation.ts';
import { limits } from '../limits.ts';
import { formatProcessTable } from '../terminal/process-table.ts';
import { prepareDevelopmentMode } from './development.ts';
import { findRunningSupervisor } from './driver/control-client.ts';
import {
  clusterKeyFormatText,
  makeDataFolder,
  readOrCreateClusterKey,
  unwritableFolderError,
} from './driver/data-folder.ts';
import { assignPorts } from './driver/ports.ts';
import { readOsProcessDetails } from './driver/processes.ts';
import { claimDataFolder, releaseDataFolder, type SupervisorPidRecord } from './driver/run-file.ts';
import { listenHostOf, tlsEnvironmentVariables, useClusterCertificate } from './network.ts';
import { supervisorNotRunningText } from './not-running.ts';
import { loopback, type UpCommandOptions, whyFaultsAreDisabled } from './options.ts';
import { TopologyRun } from './run.ts';

/** Runs a topology on this machine until it is stopped. Resolves to the exit code. */
export async function runTopology(options: UpCommandOptions): Promise<number> {
  const { topology, environment, config, dataFolder } = options;
  if (topology.production && environment.HOLDFAST_FAULTS === 'on')
    throw commandError('A production topology refuses faults: unset HOLDFAST_FAULTS.');
  const refusal = options.broken && whyFaultsAreDisabled(options);
  if (refusal !== undefined) throw commandError(refusal);
  for (const name of ['CLUSTER_KEY', 'CLUSTER_KEY_SECONDARY', 'HOLDFAST_METRICS_TOKEN']) {
    if (environment[name] && !isClusterKey(environment[name]))
      throw commandError(
        `${name} in the environment must be ${clusterKeyFormatText}: set it so, or unset it.`,
      );
  }

  const variables = tlsEnvironmentVariables(options);
  makeDataFolder(dataFolder);
  const record: SupervisorPidRecord = {
    id: randomUUID(),
    pid: process.pid,
    startTicks: readOsProcessDetails(process.pid)?.startTicks,
    startedAt: new Date().toISOString(),
    config: options.configFile,
    ...(variables.HOLDFAST_TLS_CA && { tls: variables }),
  };

  const claim = await claimDataFolder(dataFolder, record, async () => {
    const found = await findRunningSupervisor(dataFolder);
    return found.kind === 'running' || found.kind === 'silent' || found.kind === 'locked';
  }).catch((error: unknown) => {
    throw unwritableFolderError(dataFolder, error);
  });
  if (!claim.ok) throw commandError(await takenText(options, claim.holder));

  let releaseData: (() => void) | undefined;
  try {
    releaseData = claimData(dataFolder, { command: 'up' });
    const controlKey = readOrCreateClusterKey(dataFolder);
    const waitMs = claim.replaced === undefined ? 0 : limits.orphansWaitMaxMs;
    const engines = options.engines
      ? await planDatabaseProcesses(topology.processes, dataFolder, environment.PATH ?? '')
      : undefined;

    const reserved = await assignPorts(loopback, engines?.ports ?? [], { waitMs });
    const placed = await assignPorts(loopback, topology.processes, { config, waitMs, reserved });
    const filled = fillPlaceholders(placed, { host: loopback, dataFolder }, engines?.urlOf);
    const specs = [...(engines?.specs ?? []), ...filled];
    for (const [host, there] of Map.groupBy(specs, (spec) => listenHostOf(spec, topology.network))) {
      if (host === loopback) continue;
      await assignPorts(host, there, { config }).catch((error: Error) => {
        throw commandError(`On ${host}: ${error.message.replaceAll('\n', ' ')}`);
      });
    }

    useClusterCertificate(variables, specs);
    const secured = {
      ...options,
      environment: { ...environment, ...variables, HOLDFAST_DATA_FOLDER: dataFolder },
    };
    await using postgres = new DevelopmentPostgres(dataFolder, 'up');
    const development = await prepareDevelopmentMode(options, specs, postgres);
    return await new TopologyRun(secured, controlKey, record, development).run();
  } finally {
    releaseData?.();
    releaseDataFolder(dataFolder, record.id);
  }
}

/** Explains that another `up` has the data folder, and prints its processes if it responds. */
async function takenText(
  { out, dataFolder }: UpCommandOptions,
  { pid }: SupervisorPidRecord,
): Promise<string> {
  const found = await findRunningSupervisor(dataFolder);
  const remedy = 'or choose another --data.';
  if (found.kind === 'locked') return supervisorNotRunningText(found, dataFolder);
  if (found.kind !== 'running') {
    const problem = `has the data folder ${dataFolder} and does not respond`;
    return `Another holdfast up (pid ${pid}) ${problem}. Stop that process, ${remedy}`;
  }
  out.lines(formatProcessTable(out, found.list.processes, { detailed: true, wallMs: Date.now() }));
  return `This topology runs already (pid ${pid}). Stop it with: npx holdfast down, ${remedy}`;
}
