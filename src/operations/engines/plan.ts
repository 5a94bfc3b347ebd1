import { chmodSync } from 'node:fs';
import { HoldfastError } from '../../foundation/std/index.ts';
import { type EngineName, engineNames, type ProcessSpec, usesEngine } from '../topology/index.ts';
import { chooseEngineAccount } from './account.ts';
import { beginBootstrap } from './bootstrap.ts';
import { enginesFolder, engineUrl, type NodeKind, nodeName, openEngineLayout } from './layout.ts';
import type { NodeRunnerConfig } from './node.ts';
import { findEnginePrograms } from './programs.ts';

export interface EnginePlan {
  /** One process for each node. */
  readonly specs: readonly ProcessSpec[];
  /** Every port that the nodes listen on. */
  readonly ports: readonly Pick<ProcessSpec, 'service' | 'instance' | 'port'>[];
  /** The value of an engine's placeholder for a service. */
  urlOf(engine: EngineName, service: string): string;
}

/** Plans the engines that these processes refer to. Throws a `HoldfastError` if they cannot run here. */
export async function planEngines(
  processes: readonly ProcessSpec[],
  dataFolder: string,
  path: string,
): Promise<EnginePlan> {
  const usersOf = (engine: EngineName): string[] => [
    ...new Set(processes.filter((spec) => usesEngine(spec, engine)).map(({ service }) => service)),
  ];
  const engines = engineNames.filter((engine) => usersOf(engine).length > 0);
  if (engines.length === 0) {
    const example = "env: { DATABASE_URL: '{postgres}', CACHE_URL: '{redis}' }";
    throw new HoldfastError('failed_precondition', `No service uses an engine. Give one ${example}.`);
  }
  const kinds = engines.flatMap((engine): NodeKind[] =>
    engine === 'postgres' ? ['etcd', engine] : [engine],
  );
  const clash = processes.find(({ service }) => kinds.some((each) => service.replace(/-\d$/, '') === each));
  if (clash !== undefined) {
    const text = `--engines needs the name ${clash.service}: give the service another name.`;
    throw new HoldfastError('failed_precondition', text);
  }
  const programs = findEnginePrograms(engines, path);
  const reserved = processes.map(({ port }) => port);
  const layout = await openEngineLayout(dataFolder, reserved);
  chmodSync(enginesFolder(dataFolder), 0o755);
  const account = chooseEngineAccount([
    enginesFolder(dataFolder),
    ...Object.values(programs).filter(Boolean),
  ]);
  if (engines.includes('postgres')) beginBootstrap(dataFolder);
  const nodes = kinds.flatMap((engine) => layout[engine].map((ports, index) => ({ engine, index, ports })));
  const databases = usersOf('postgres');
  return {
    specs: nodes.map(({ engine, index, ports }) => {
      const order: NodeRunnerConfig = { engine, index, dataFolder, programs, account, databases };
      return {
        role: 'engine',
        service: engine,
        instance: nodeName(engine, index),
        main: new URL('./main.ts', import.meta.url),
        port: ports.port,
        env: {},
        args: [JSON.stringify(order)],
      };
    }),
    ports: nodes.flatMap(({ engine, index, ports }) =>
      Object.entries(ports).map(([use, port]) => {
        return { service: nodeName(engine, index), instance: `${nodeName(engine, index)} ${use}`, port };
      }),
    ),
    urlOf: (engine, service) => engineUrl(layout, engine, service),
  };
}
