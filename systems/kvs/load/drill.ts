import type { Clients, DrillContext } from 'holdfast/topology';
import { KvsLoadClients } from './clients.ts';
import { limits } from './limits.ts';

/** Starts clients that move between replicas and check causal consistency. */
export async function startClients(context: DrillContext): Promise<Clients> {
  const clients = new KvsLoadClients({
    addresses: context.instancesOf('kvs').map(({ address }) => new URL(address).host),
    sessions: limits.drillSessions,
    prefix: `drill-${Date.now().toString(36)}-`,
    restMs: limits.drillRestMs,
    requestMs: limits.drillRequestMs,
    settleMaxMs: limits.drillSettleMaxMs,
    record: context.record,
  }).start();
  return {
    stop: () => clients.stop(),
    check: () => clients.check(),
    cleanUp: () => clients.clean(),
  };
}
