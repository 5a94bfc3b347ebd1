import { join } from 'node:path';
import { must } from '../../foundation/std/index.ts';
import { type DatabaseClusterLayout, loopback } from './layout.ts';
import { limits } from './limits.ts';
import type { DatabaseNodeRunnerConfig, DatabaseNodeSpec } from './node.ts';

/**
 * The etcd node through which Patroni elects the primary. One member is enough on one machine. Patroni's
 * built-in Raft would make etcd unnecessary, but a Raft member can fail permanently after a restart.
 */
export function etcdNodeSpec(
  { programs }: DatabaseNodeRunnerConfig,
  layout: DatabaseClusterLayout,
  folder: string,
): DatabaseNodeSpec {
  const { port, peer } = must(layout.etcd[0], 'an etcd node');
  const clientUrl = `http://${loopback}:${port}`;
  const peerUrl = `http://${loopback}:${peer}`;
  const flags = {
    'data-dir': join(folder, 'data'),
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': `default=${peerUrl}`,
    'auto-compaction-retention': '10m',
    // Use the lowest bcrypt cost: the password is random, so a slow hash adds no security.
    'bcrypt-cost': 4,
    logger: 'zap',
    'log-level': 'warn',
    'log-outputs': 'etcd.log',
  };
  return {
    files: {},
    command: [programs.etcd, ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)],
    log: 'etcd.log',
    async check() {
      if ((await signIn(layout)) !== undefined) return 'primary';
      // Enables authentication: Patroni runs commands that are named in etcd, so other users of the machine
      // must not write to it.
      await post(layout, 'auth/user/add', { name: 'root', password: layout.password });
      await post(layout, 'auth/role/add', { name: 'root' });
      await post(layout, 'auth/user/grant', { user: 'root', role: 'root' });
      await post(layout, 'auth/enable', {});
      return undefined;
    },
  };
}

/**
 * Deletes the leader key if it names this node, whose previous Patroni is known to be dead. A replica is then
 * promoted at once, instead of when the lease expires. Resolves to false while etcd is not ready.
 */
export async function releasePatroniLeaderKey(
  layout: DatabaseClusterLayout,
  scope: string,
  node: string,
): Promise<boolean> {
  const token = await signIn(layout);
  if (token === undefined) return false;
  const key = btoa(`/service/${scope}/leader`);
  const compare = [{ key, target: 'VALUE', value: btoa(node) }];
  const transaction = { compare, success: [{ request_delete_range: { key } }] };
  return (await post(layout, 'kv/txn', transaction, { authorization: token })) !== undefined;
}

/** Resolves to a token if etcd responds and has authentication enabled. */
async function signIn(layout: DatabaseClusterLayout): Promise<string | undefined> {
  return (await post(layout, 'auth/authenticate', { name: 'root', password: layout.password }))?.token;
}

/** Resolves to undefined for any failure. */
async function post(
  { etcd }: DatabaseClusterLayout,
  path: string,
  body: object,
  headers = {},
): Promise<{ token?: string } | undefined> {
  const signal = AbortSignal.timeout(limits.queryTimeoutMs);
  const url = `http://${loopback}:${etcd[0]?.port}/v3/${path}`;
  try {
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), headers, signal });
    const result = (await response.json()) as { token?: string };
    return response.ok ? result : undefined;
  } catch {
    return undefined;
  }
}
