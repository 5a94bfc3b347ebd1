import { join } from 'node:path';
import { must } from '../std/index.ts';
import { type Layout, loopback } from './layout.ts';
import { limits } from './limits.ts';
import type { EngineNode, NodeOrder } from './node.ts';

/**
 * The store in which Patroni elects the primary. One member is enough on one machine. Patroni's built-in Raft
 * would save this process, but a member of it can fail for good after a restart.
 */
export function etcdNode({ programs }: NodeOrder, layout: Layout, folder: string): EngineNode {
  const { port, peer } = must(layout.etcd[0], 'an etcd node');
  const [clientUrl, peerUrl] = [`http://${loopback}:${port}`, `http://${loopback}:${peer}`];
  const flags = {
    'data-dir': join(folder, 'data'),
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': `default=${peerUrl}`,
    'auto-compaction-retention': '10m',
    // The password is random, so a slow hash would add nothing.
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
      if (await isEtcdReady(layout)) return 'primary';
      // Patroni runs commands that the store names, so other users of the machine must not write to it.
      await post(layout, 'user/add', { name: 'root', password: layout.password });
      await post(layout, 'role/add', { name: 'root' });
      await post(layout, 'user/grant', { user: 'root', role: 'root' });
      await post(layout, 'enable', {});
      return undefined;
    },
  };
}

/** Whether etcd responds, and has authentication enabled. */
export function isEtcdReady(layout: Layout): Promise<boolean> {
  return post(layout, 'authenticate', { name: 'root', password: layout.password }).catch(() => false);
}

async function post({ etcd }: Layout, path: string, body: object): Promise<boolean> {
  const signal = AbortSignal.timeout(limits.queryTimeoutMs);
  const url = `http://${loopback}:${etcd[0]?.port}/v3/auth/${path}`;
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), signal });
  await response.arrayBuffer();
  return response.ok;
}
