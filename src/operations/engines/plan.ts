import { chmodSync } from 'node:fs';
import { HoldfastError } from '../../foundation/std/index.ts';
import { chooseDatabaseOsAccount } from '../../storage/private-servers/index.ts';
import { type EngineName, engineNames, type ProcessSpec, usesEngine } from '../topology/index.ts';
import { beginPostgresBootstrap } from './bootstrap.ts';
import {
  type DatabaseNodeKind,
  databaseEnginesFolder,
  databaseEngineUrl,
  databaseNodeName,
  openDatabaseClusterLayout,
} from './layout.ts';
import type { DatabaseNodeRunnerConfig } from './node.ts';
import { findDatabaseExecutables } from './programs.ts';

export interface DatabaseProcessPlan {
  /** One process for each node. */
  readonly specs: readonly ProcessSpec[];
  /** Every port that the nodes listen on. */
  readonly ports: readonly Pick<ProcessSpec, 'service' | 'instance' | 'port'>[];
  /** Returns the URL that replaces the `{postgres}` or `{redis}` placeholder for a service. */
  urlOf(engine: EngineName, service: string): string;
}

/**
 * Plans the databases (PostgreSQL or Redis) that these processes refer to. Throws a `HoldfastError` if the
 * databases cannot run on this machine.
 */
export async function planDatabaseProcesses(
  processes: readonly ProcessSpec[],
  dataFolder: string,
  path: string,
): Promise<DatabaseProcessPlan> {
  const usersOf = (engine: EngineName): string[] => [
    ...new Set(processes.filter((spec) => usesEngine(spec, engine)).map(({ service }) => service)),
  ];
  const engines = engineNames.filter((engine) => usersOf(engine).length > 0);
  if (engines.length === 0) {
    const example = "env: { DATABASE_URL: '{postgres}', CACHE_URL: '{redis}' }";
    throw new HoldfastError('failed_precondition', `No service uses an engine. Give one ${example}.`);
  }
  const kinds = engines.flatMap((engine): DatabaseNodeKind[] =>
    engine === 'postgres' ? ['etcd', engine] : [engine],
  );
  const clash = processes.find(({ service }) => kinds.some((each) => service.replace(/-\d$/, '') === each));
  if (clash !== undefined) {
    const text = `--engines needs the name ${clash.service}: give the service another name.`;
    throw new HoldfastError('failed_precondition', text);
  }
  const programs = findDatabaseExecutables(engines, path);
  const reserved = processes.map(({ port }) => port);
  const layout = await openDatabaseClusterLayout(dataFolder, reserved);
  chmodSync(databaseEnginesFolder(dataFolder), 0o755);
  const account = chooseDatabaseOsAccount([
    databaseEnginesFolder(dataFolder),
    ...Object.values(programs).filter(Boolean),
  ]);
  if (engines.includes('postgres')) beginPostgresBootstrap(dataFolder);
  const nodes = kinds.flatMap((engine) => layout[engine].map((ports, index) => ({ engine, index, ports })));
  const databases = usersOf('postgres');
  return {
    specs: nodes.map(({ engine, index, ports }) => {
      const order: DatabaseNodeRunnerConfig = { engine, index, dataFolder, programs, account, databases };
      return {
        role: 'engine',
        service: engine,
        instance: databaseNodeName(engine, index),
        main: new URL('./main.ts', import.meta.url),
        port: ports.port,
        env: {},
        args: [JSON.stringify(order)],
      };
    }),
    ports: nodes.flatMap(({ engine, index, ports }) =>
      Object.entries(ports).map(([use, port]) => {
        return {
          service: databaseNodeName(engine, index),
          instance: `${databaseNodeName(engine, index)} ${use}`,
          port,
        };
      }),
    ),
    urlOf: (engine, service) => databaseEngineUrl(layout, engine, service),
  };
}
