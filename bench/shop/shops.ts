import { spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { PostgresCluster } from '../../src/storage/database/testing/postgres/index.ts';
import { cpuUsOf, memoryMibOf, startMeasuredProcess, toMeasuredProcess } from '../measure/child.ts';
import type { ThroughputSample } from '../measure/rounds.ts';
import { withTopology } from '../measure/topology.ts';
import { ShopLoadClients } from './customers.ts';
import { repositoryRootFolder, writeShopProject } from './project.ts';

/** One implementation of the shop, running. */
export interface RunningShop extends AsyncDisposable {
  readonly port: number;
  readonly pids: readonly number[];
  readonly customers: ShopLoadClients;
  /** The data folder, if the shop runs under `holdfast up`. */
  readonly dataFolder?: string;
}

export interface ShopStorageConfig {
  readonly folder: string;
  /** Undefined for SQLite. */
  readonly postgres: PostgresCluster | undefined;
  /** The prefix of the names of the shop's databases. */
  readonly name: string;
}

/** Starts a PostgreSQL with its default settings of durability and memory. */
export async function startPostgres(): Promise<PostgresCluster> {
  const postgres = await PostgresCluster.start({ replicas: 0 });
  const settings = ['fsync = on', "shared_buffers = '128MB'", 'max_connections = 200'];
  fs.appendFileSync(`${postgres.primary.folder}/postgresql.conf`, `${settings.join('\n')}\n`);
  await postgres.primary.stop();
  await postgres.primary.start();
  return postgres;
}

const shopDatabaseUrlOf = ({ postgres, name }: ShopStorageConfig, service = 'all'): string =>
  `postgres://postgres@${postgres?.primary.name}/${name}_${service}`;

async function createDatabase(place: ShopStorageConfig, service = 'all'): Promise<string> {
  await place.postgres?.primary.ask(`CREATE DATABASE ${place.name}_${service}`);
  return shopDatabaseUrlOf(place, service);
}

function shopAt(port: number, pids: readonly number[], stop: () => Promise<unknown>): RunningShop {
  const customers = new ShopLoadClients(port);
  const dispose = async (): Promise<void> => {
    await customers[Symbol.asyncDispose]();
    await stop();
  };
  return { port, pids, customers, [Symbol.asyncDispose]: dispose };
}

/**
 * Runs `holdfast serve`. Its log goes to a file, in place of the pipe that a hosting platform would provide.
 */
export async function startShopInOneProcess(
  place: ShopStorageConfig,
  env: NodeJS.ProcessEnv = {},
  checkout: string = repositoryRootFolder,
): Promise<RunningShop> {
  const { folder, port } = await writeShopProject(place.folder, checkout);
  const log = fs.openSync(path.join(folder, 'serve.log'), 'w');
  const child = spawn(process.execPath, [path.join(checkout, 'src/cli/bin.mjs'), 'serve'], {
    cwd: folder,
    env: { ...process.env, DATABASE_URL: place.postgres && (await createDatabase(place)), ...env },
    stdio: ['ignore', log, 'inherit'],
  });
  fs.closeSync(log);

  const isReady = (): Promise<boolean> =>
    fetch(`http://127.0.0.1:${port}/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  while (!(await isReady())) {
    if (child.exitCode !== null) throw new Error(fs.readFileSync(path.join(folder, 'serve.log'), 'utf8'));
    await setTimeout(100);
  }
  const { pid, stop } = toMeasuredProcess(child, port);
  return shopAt(port, [pid], stop);
}

/** Runs `holdfast up`, with a database for each service. */
export async function startShopUnderSupervisor(place: ShopStorageConfig): Promise<RunningShop> {
  for (const service of ['orders', 'payments', 'mail']) await createDatabase(place, service);
  const { folder, port } = await writeShopProject(
    place.folder,
    repositoryRootFolder,
    place.postgres && ((service) => shopDatabaseUrlOf(place, service)),
  );
  const started = Promise.withResolvers<RunningShop>();
  const released = Promise.withResolvers<void>();

  const ended = withTopology(
    ({ pid, holdfast, dataFolder }) => {
      const rows = JSON.parse(holdfast('ps', '--json')) as { pid: number }[];
      const stop = (): Promise<void> => {
        released.resolve();
        return ended;
      };
      started.resolve({ ...shopAt(port, [pid, ...rows.map((row) => row.pid)], stop), dataFolder });
      return released.promise;
    },
    repositoryRootFolder,
    folder,
  );
  ended.catch(started.reject);
  return started.promise;
}

export async function startComparisonShop(
  place: ShopStorageConfig,
  program: 'plain' | 'graphile-worker' | 'dbos',
): Promise<RunningShop> {
  const file = path.join(import.meta.dirname, 'peers', `${program}.ts`);
  const { port, pid, stop } = await startMeasuredProcess(file, [], {
    DATABASE_URL: await createDatabase(place),
  });
  return shopAt(port, [pid], stop);
}

export interface ShopThroughputSample extends ThroughputSample {
  /** The part of the CPU time per order that PostgreSQL takes. */
  readonly postgresCpuUs: number;
}

export async function measureShopOrderThroughput(
  shop: RunningShop,
  count: number,
  postgres: PostgresCluster | undefined,
): Promise<ShopThroughputSample> {
  const startMs = performance.now();
  const ownBeforeUs = cpuUsOfAll(shop.pids);
  const postgresBeforeUs = cpuUsOfPostgres(postgres);
  await shop.customers.order(count);

  const perS = (1_000 * count) / (performance.now() - startMs);
  const postgresCpuUs = (cpuUsOfPostgres(postgres) - postgresBeforeUs) / count;
  return { perS, cpuUs: (cpuUsOfAll(shop.pids) - ownBeforeUs) / count + postgresCpuUs, postgresCpuUs };
}

export const cpuUsOfAll = (pids: readonly number[]): number =>
  pids.reduce((sum, pid) => sum + cpuUsOf(pid), 0);

export const memoryMibOfAll = (pids: readonly number[]): number =>
  pids.reduce((sum, pid) => sum + memoryMibOf(pid), 0);

/**
 * PostgreSQL's child processes start and exit, and the CPU time of an exited process is counted in its
 * parent's.
 */
function cpuUsOfPostgres(postgres: PostgresCluster | undefined): number {
  if (postgres === undefined) return 0;

  const server = Number.parseInt(fs.readFileSync(`${postgres.primary.folder}/postmaster.pid`, 'utf8'), 10);
  const children = fs.readFileSync(`/proc/${server}/task/${server}/children`, 'utf8').match(/\d+/g) ?? [];
  try {
    return cpuUsOf(server, true) + cpuUsOfAll(children.map(Number));
  } catch (error) {
    // A PostgreSQL process exited between being listed and being read, so try again.
    if (Object(error).code !== 'ENOENT' && Object(error).code !== 'ESRCH') throw error;
    return cpuUsOfPostgres(postgres);
  }
}
