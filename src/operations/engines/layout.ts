import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { freePort, isPortFree, reservePort } from '../../foundation/ports/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { EngineName } from '../topology/index.ts';
import { limits } from './limits.ts';

export const loopback = '127.0.0.1';

/** A database (PostgreSQL or Redis), or etcd, which PostgreSQL's failover depends on. */
export type DatabaseNodeKind = EngineName | 'etcd';

const port = z.int().min(1).max(65_535);
const schema = z.object({
  version: z.literal(1),
  password: z.string().regex(/^\w+$/),
  postgres: z.array(z.object({ port, api: port })).length(limits.postgresNodes),
  etcd: z.array(z.object({ port, peer: port })).length(1),
  redis: z.array(z.object({ port, bus: port })).length(limits.redisNodes),
});

/**
 * The ports and the password of the PostgreSQL, Redis and etcd nodes. They never change, since the nodes
 * store them in their data.
 */
export type DatabaseClusterLayout = z.infer<typeof schema>;

export const databaseEnginesFolder = (dataFolder: string): string => join(dataFolder, 'engines');
const layoutFile = (dataFolder: string): string => join(databaseEnginesFolder(dataFolder), 'layout.json');
export const databaseNodeName = (engine: DatabaseNodeKind, index: number): string =>
  `${engine}-${index + 1}`;

/** Throws `failed_precondition` if the file is missing or damaged. */
export function readDatabaseClusterLayout(dataFolder: string): DatabaseClusterLayout {
  const file = layoutFile(dataFolder);
  try {
    return schema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (cause) {
    const remedy = `Restore it, or remove ${databaseEnginesFolder(dataFolder)} to start with empty engines.`;
    throw new HoldfastError('failed_precondition', `${file} is missing or damaged. ${remedy}`, { cause });
  }
}

/** Reads the layout, or makes one on the first start. `reserved` are the topology's own ports. */
export async function openDatabaseClusterLayout(
  dataFolder: string,
  reserved: readonly number[],
): Promise<DatabaseClusterLayout> {
  const folder = databaseEnginesFolder(dataFolder);
  const file = layoutFile(dataFolder);
  const hasData = (engine: EngineName): boolean => existsSync(join(folder, databaseNodeName(engine, 0)));
  if (existsSync(file) || hasData('postgres') || hasData('redis'))
    return readDatabaseClusterLayout(dataFolder);
  const password = randomBytes(24).toString('hex');
  const etcd = [{ port: await nodePort(reserved), peer: await nodePort(reserved) }];
  const layout: DatabaseClusterLayout = { version: 1, password, etcd, postgres: [], redis: [] };
  while (layout.postgres.length < limits.postgresNodes) {
    layout.postgres.push({ port: await nodePort(reserved), api: await nodePort(reserved) });
  }
  while (layout.redis.length < limits.redisNodes) {
    const port = await nodePort(reserved);
    layout.redis.push({ port, bus: port + limits.busPortOffset });
  }
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${file}.new`, `${JSON.stringify(layout, null, 2)}\n`, { mode: 0o600, flush: true });
  renameSync(`${file}.new`, file);
  return layout;
}

/**
 * Returns the URL that replaces the `{postgres}` or `{redis}` placeholder. Each service has a PostgreSQL
 * database of its own name.
 */
export function databaseEngineUrl(
  layout: DatabaseClusterLayout,
  engine: EngineName,
  service: string,
): string {
  const addresses = layout[engine].map(({ port }) => `${loopback}:${port}`);
  if (engine === 'postgres') return `postgres://postgres:${layout.password}@${addresses.join()}/${service}`;
  return addresses.map((address) => `redis://:${layout.password}@${address}`).join();
}

/** A port for a node, chosen so that the port of a Redis Cluster bus above it is free too. */
function nodePort(reserved: readonly number[]): Promise<number> {
  const accepts = async (port: number): Promise<boolean> => {
    const busPort = port + limits.busPortOffset;
    if (reserved.includes(port) || reserved.includes(busPort)) return false;
    return (await reservePort(busPort)) && isPortFree(busPort);
  };
  return freePort({ portMin: limits.portMin, portMax: limits.portMax, accepts });
}
