import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { createClient } from 'redis';
import { must } from '../../foundation/std/index.ts';
import { type DatabaseClusterLayout, loopback } from './layout.ts';
import { limits } from './limits.ts';
import type { DatabaseNodeRunnerConfig, DatabaseNodeSpec } from './node.ts';

const slotCount = 16_384;

/** One node of the Redis Cluster. */
export function redisNodeSpec(
  { index, programs }: DatabaseNodeRunnerConfig,
  layout: DatabaseClusterLayout,
  folder: string,
): DatabaseNodeSpec {
  const settings = {
    bind: loopback,
    port: must(layout.redis[index], 'a Redis node').port,
    requirepass: layout.password,
    masterauth: layout.password,
    logfile: 'redis.log',
    save: '""',
    appendonly: 'yes',
    maxmemory: '128mb',
    'maxmemory-policy': 'allkeys-lru',
    'repl-diskless-sync-delay': 0,
    'repl-ping-replica-period': 1,
    'cluster-enabled': 'yes',
    'cluster-node-timeout': 2_000,
    'cluster-require-full-coverage': 'no',
    'cluster-replica-validity-factor': 0,
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name} ${value}\n`);
  return {
    files: { 'redis.conf': lines.join('') },
    initialFiles: { 'nodes.conf': clusterState(layout, index) },
    command: [programs.redis, join(folder, 'redis.conf')],
    log: 'redis.log',
    check: () => redisReplicationRoleOf(layout, index),
  };
}

/**
 * Returns the node's role once it is in service: a primary once its cluster is up, and a replica once it is
 * also connected to its primary.
 */
export async function redisReplicationRoleOf(
  { redis, password }: DatabaseClusterLayout,
  index: number,
): ReturnType<DatabaseNodeSpec['check']> {
  const { port } = must(redis[index], 'a Redis node');
  const socket = { host: loopback, port, socketTimeout: limits.connectTimeoutMs };
  const client = createClient({ password, socket: { ...socket, reconnectStrategy: false } });
  await client.on('error', () => {}).connect();
  try {
    const info = String(await Promise.all([client.clusterInfo(), client.info('replication')]));
    if (!info.includes('cluster_state:ok')) return undefined;
    if (info.includes('role:master')) return 'primary';
    return info.includes('master_link_status:up') ? 'replica' : undefined;
  } finally {
    if (client.isOpen) client.destroy();
  }
}

/**
 * Returns the state file of a Redis Cluster that is already formed, which avoids a creation step that could
 * be interrupted.
 */
function clusterState({ redis }: DatabaseClusterLayout, own: number): string {
  const primaries = redis.length / 2;
  const idOf = (index: number): string =>
    createHash('sha1').update(String(redis[index]?.port)).digest('hex');
  const firstSlot = (shard: number): number => Math.round((shard * slotCount) / primaries);
  const lines = redis.map(({ port, bus }, index) => {
    const shard = index % primaries;
    const start = `${idOf(index)} ${loopback}:${port}@${bus} ${index === own ? 'myself,' : ''}`;
    return index < primaries
      ? `${start}master - 0 0 ${shard + 1} connected ${firstSlot(shard)}-${firstSlot(shard + 1) - 1}`
      : `${start}slave ${idOf(shard)} 0 0 ${shard + 1} connected`;
  });
  return `${lines.join('\n')}\nvars currentEpoch ${primaries} lastVoteEpoch 0\n`;
}
