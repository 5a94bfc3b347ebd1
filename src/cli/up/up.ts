import { randomUUID } from 'node:crypto';
import { isClusterKey } from '../../foundation/cluster-key/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { planEngines } from '../../operations/engines/index.ts';
import { fillPlaceholders } from '../../operations/topology/index.ts';
import { notRunningText } from '../commands/not-running.ts';
import { limits } from '../limits.ts';
import { processTable } from '../terminal/process-table.ts';
import { prepareDevelopment } from './development.ts';
import { findRunning } from './driver/control-client.ts';
import {
  keyRule,
  makeDataFolder,
  openDataFolder,
  refuseHalfRestored,
  unwritable,
} from './driver/data-folder.ts';
import { checkPorts } from './driver/ports.ts';
import { factsOf } from './driver/processes.ts';
import { claimFolder, type RunRecord, releaseFolder } from './driver/run-file.ts';
import { hostOf, joinCluster, networkVariables } from './network.ts';
import { faultsRefusal, loopback, type UpOptions } from './options.ts';
import { Run } from './run.ts';

/** Runs a topology on this machine until it is stopped. Resolves to the exit code. */
export async function up(options: UpOptions): Promise<number> {
  const { topology, err, environment } = options;
  if (topology.production && environment.HOLDFAST_FAULTS === 'on') {
    err.line('A production topology refuses faults: unset HOLDFAST_FAULTS.');
    return 1;
  }
  const refusal = options.broken && faultsRefusal(options);
  if (refusal !== undefined) {
    err.line(refusal);
    return 1;
  }
  for (const name of ['CLUSTER_KEY', 'CLUSTER_KEY_SECONDARY', 'HOLDFAST_METRICS_TOKEN']) {
    if (!environment[name] || isClusterKey(environment[name])) continue;
    err.line(`${name} in the environment must be ${keyRule}: set it so, or unset it.`);
    return 1;
  }
  const { dataFolder } = options;
  const variables = networkVariables(options);
  makeDataFolder(dataFolder);
  const record: RunRecord = {
    id: randomUUID(),
    pid: process.pid,
    startTicks: factsOf(process.pid)?.startTicks,
    startedAt: new Date().toISOString(),
    config: options.configFile,
    ...(variables.HOLDFAST_TLS_CA && { tls: variables }),
  };
  const claim = await claimFolder(dataFolder, record, async () => {
    const found = await findRunning(dataFolder);
    return found.kind === 'running' || found.kind === 'silent' || found.kind === 'locked';
  }).catch((error: unknown) => {
    throw unwritable(dataFolder, error);
  });
  if (!claim.ok) return refuseSecond(options, claim.holder);
  try {
    refuseHalfRestored(dataFolder);
    const folder = openDataFolder(dataFolder);
    const waitMs = claim.replaced === undefined ? 0 : limits.orphansWaitMaxMs;
    const engines = options.engines
      ? await planEngines(topology.processes, folder.path, environment.PATH ?? '')
      : undefined;
    const held = await checkPorts(loopback, engines?.ports ?? [], undefined, waitMs);
    const checked = held.ok ? await checkPorts(loopback, topology.processes, options.config, waitMs) : held;
    if (!checked.ok) {
      for (const line of checked.lines) err.line(line);
      return 1;
    }
    const placed = topology.processes.map((spec, index) => ({
      ...spec,
      port: checked.ports[index] ?? spec.port,
    }));
    const filled = fillPlaceholders(placed, { host: loopback, dataFolder: folder.path }, engines?.urlOf);
    const specs = [...(engines?.specs ?? []), ...filled];
    for (const host of new Set(specs.map((spec) => hostOf(spec, topology.network)))) {
      const there = specs.filter((spec) => host !== loopback && hostOf(spec, topology.network) === host);
      const free = await checkPorts(host, there, options.config, 0);
      if (!free.ok) throw new HoldfastError('failed_precondition', `On ${host}: ${free.lines.join(' ')}`);
    }
    joinCluster(variables, specs);
    const secured = { ...options, environment: { ...environment, ...variables } };
    const development = await prepareDevelopment(options, specs);
    return await new Run(secured, folder, record, development).run(folder.clusterKey);
  } finally {
    releaseFolder(dataFolder, record.id);
  }
}

async function refuseSecond({ out, err, dataFolder }: UpOptions, holder: RunRecord): Promise<number> {
  const found = await findRunning(dataFolder);
  if (found.kind === 'running') {
    const { processes } = found.list;
    for (const line of processTable(out, processes, { detailed: true, wallMs: Date.now() })) out.line(line);
    err.line(
      `This topology runs already (pid ${holder.pid}). ` +
        'Stop it with: npx holdfast down, or choose another --data.',
    );
  } else if (found.kind === 'locked') {
    err.line(notRunningText(found, dataFolder));
  } else {
    err.line(
      `Another holdfast up (pid ${holder.pid}) has the data folder ${dataFolder} and does not respond. ` +
        `Stop that process, or choose another --data.`,
    );
  }
  return 1;
}
