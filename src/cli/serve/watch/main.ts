// One process of `serve --watch`. It loads Holdfast while the previous process serves, and the project only
// when a file has been saved. Its parent holds the port, and passes it each connection.

import { on } from 'node:events';
import type { Socket } from 'node:net';
import { dirname, resolve } from 'node:path';
import { runProcess } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { isHoldfastModule } from '../../../foundation/typescript/index.ts';
import { loadTopology, type Topology } from '../../../operations/topology/index.ts';
import { MultiServiceProcess, planServicePlacement } from '../../../servers/serve/index.ts';
import { tableTypesFileOf } from '../../db-types.ts';
import { describeLinkError } from '../../up/linking/describe-link-error.ts';
import { postgresRequestExtras } from '../../up/postgres-requests.ts';
import { ModuleLinker } from '../../up/watch/linker.ts';
import { addressOf } from '../address.ts';
import { forDevelopment, ignoredDataVariables } from './topology.ts';
import { warmUp } from './warm-up.ts';
import type { ServerCommand, ServerReport } from './wire.ts';

type LoadCommand = Extract<ServerCommand, { type: 'load' }>;

const report = (message: ServerReport): void => void process.send?.(message, undefined, {}, () => {});
const exit = (): never => process.exit(0);

// Every service may be waiting for its PostgreSQL at once.
process.setMaxListeners(0);
process.on('disconnect', exit);

const [command] = await Promise.all([nextCommand('load'), warmUp()]);
await serve(command as LoadCommand, await linkProject(command as LoadCommand).catch(fail));

async function nextCommand(type: ServerCommand['type']): Promise<ServerCommand | undefined> {
  for await (const [message] of on(process, 'message')) {
    if (message?.type === type) return message;
  }
  return undefined;
}

async function fail(error: Error): Promise<never> {
  await new Promise((resolve) => process.stderr.write(`${error.message}\n`, resolve));
  process.exit(1);
}

/** Loads the config, checks the services' code as `up --watch` does, and reports the files of both. */
async function linkProject({ project, replacesAnother }: LoadCommand): Promise<Topology> {
  const { configFile, systems, only } = project;
  const folder = dirname(configFile);
  using linker = new ModuleLinker(isHoldfastModule);

  const check = async (modules: readonly string[], sources: () => ServerReport): Promise<void> => {
    const failure = await linker.link(modules);
    report(sources());
    // With no code to keep, a faulty module that is imported only on demand need not prevent the start.
    if (failure === undefined || !replacesAnother) return;
    throw new Error(await describeLinkError(failure.entry, failure.error, linker.loadedFiles.toReversed()));
  };
  const gatewaySources = (modules: readonly string[]) => ({
    service: 'gateway',
    tableTypesFile: undefined,
    files: linker.filesOf([configFile, ...modules]),
  });

  await check([configFile], () => ({ type: 'sources', services: [gatewaySources([])] }));
  const loaded = await loadTopology(configFile, { systems, isServed: true });
  if (!loaded.ok) throw new Error(loaded.lines.join('\n'));

  const topology = forDevelopment(loaded.topology);
  const { local, transactions } = planServicePlacement(topology, only, process.env);
  const routeModules = transactions.map((module) => resolve(folder, module));
  const services = local.map((spec) => ({
    service: spec.service,
    module: resolve(folder, spec.program?.module ?? ''),
    tableTypesFile: tableTypesFileOf(spec, folder),
  }));

  await check([...services.map(({ module }) => module), ...routeModules], () => ({
    type: 'sources',
    services: [
      gatewaySources(routeModules),
      ...services.map(({ module, ...rest }) => ({ ...rest, files: linker.filesOf([module]) })),
    ],
    address: addressOf(topology, process.env),
  }));
  return topology;
}

async function serve({ project }: LoadCommand, topology: Topology): Promise<void> {
  const { configFile, dataFolder, only, address } = project;
  const host = nodeHost({ faultsAllowed: false });
  const environment = {
    ...process.env,
    ...(!topology.production && postgresRequestExtras.variables),
    ...ignoredDataVariables,
    // No load balancer needs time to notice a reload.
    HOLDFAST_DRAIN_DELAY_MS: undefined,
  };

  // From here on, the process drains when its parent dies.
  process.off('disconnect', exit);
  await runProcess({ name: 'holdfast' }, host, async ({ onBug }) => {
    const served = await MultiServiceProcess.start({
      ...{ topology, dataFolder, host, environment, only, onBug },
      folder: dirname(configFile),
      address: { ...address, isHeldByParent: true },
      async afterLoad() {
        report({ type: 'loaded' });
        await nextCommand('start');
      },
    });

    process.on('message', (message: ServerCommand, socket) => {
      if (message.type === 'stop') process.emit('SIGTERM', 'SIGTERM');
      // A connection that has ended on the way comes without a socket.
      if (message.type !== 'connection' || !socket) return;
      served.front.acceptLocal(Object.assign(socket as Socket, { allowHalfOpen: true }));
    });
    report({ type: 'ready' });
    return served;
  });
}
