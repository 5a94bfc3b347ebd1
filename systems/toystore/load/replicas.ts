import { setTimeout } from 'node:timers/promises';
import type { FinalLog, LogEntry } from 'holdfast/checkers';
import { describeError, HoldfastError } from 'holdfast/std';
import type { RunningInstance } from 'holdfast/topology';
import { request } from 'undici';
import { contentOf } from './history.ts';
import { limits } from './limits.ts';
import { fieldsOf, isOrder } from './store-client.ts';

/** Queries a replica's read-only API. Throws `unavailable`. */
async function call({ name, address }: RunningInstance, path: string): Promise<unknown> {
  const timeoutMs = limits.replicaTimeoutMs;
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const response = await request(`${address}${path}`, { signal });
    const text = await response.body.text();
    if (response.statusCode === 200) return JSON.parse(text);
    throw new Error(`${response.statusCode} ${text.slice(0, 200)}`);
  } catch (cause) {
    throw new HoldfastError('unavailable', `${name} does not say ${path} (${describeError(cause)}).`, {
      cause,
    });
  }
}

/** Returns the leader that the replicas report, or undefined while there is none. */
export async function leaderOf(replicas: readonly RunningInstance[]): Promise<RunningInstance | undefined> {
  for (const replica of replicas) {
    const id = await call(replica, '/leader').then(
      (body) => fieldsOf(body).leader_id,
      () => undefined,
    );
    const leader = replicas.find(({ name }) => name.endsWith(`-${id}`));
    if (leader !== undefined) return leader;
  }
  return undefined;
}

/** Whether the replica is up and connected to its peers. */
export async function takesPart(replica: RunningInstance): Promise<boolean> {
  return call(replica, '/leader').then(
    (body) => typeof fieldsOf(body).leader_id === 'number',
    () => false,
  );
}

/** Returns the highest order count among the replicas. */
export async function countOrders(replicas: readonly RunningInstance[]): Promise<number> {
  const last = await Promise.all(
    replicas.map(async (each) => Number(fieldsOf(await call(each, '/get_last_order_number')).order_number)),
  );
  return Math.max(-1, ...last) + 1;
}

/**
 * Returns each replica's current orders. A killed replica may still be catching up: it is awaited up to a
 * timeout, and then reported as it is. Other clients may keep ordering meanwhile.
 */
export async function finalLogs(
  replicas: readonly RunningInstance[],
  settleMaxMs: number = limits.settleMaxMs,
): Promise<readonly FinalLog[]> {
  const startMs = performance.now();
  for (;;) {
    const isLate = performance.now() - startMs > settleMaxMs;
    try {
      const count = await countOrders(replicas);
      const logs = await Promise.all(replicas.map(logOf));
      const isWhole = logs.every(({ entries }) => (entries.at(-1)?.number ?? -1) >= count - 1);
      if (isWhole) return logs.map((log) => upTo(count, log));
      if (isLate) return logs;
    } catch (error) {
      if (isLate) throw error;
    }
    await setTimeout(limits.pollMs);
  }
}

const upTo = (count: number, { replica, entries }: FinalLog): FinalLog => ({
  replica,
  entries: entries.filter(({ number }) => number < count),
});

/** Fetches the log page by page, at the replica's page size. */
async function logOf(replica: RunningInstance): Promise<FinalLog> {
  const entries: LogEntry[] = [];
  for (;;) {
    const last = entries.at(-1)?.number ?? -1;
    const { orders } = fieldsOf(await call(replica, `/get_missed_orders/${last}`));
    if (!Array.isArray(orders) || !orders.every(isOrder)) {
      throw new HoldfastError('internal', `${replica.name} does not list its orders as it should.`);
    }
    if (orders.length === 0) return { replica: replica.name, entries };
    for (const order of orders) entries.push({ number: order.number, content: contentOf(order) });
  }
}
