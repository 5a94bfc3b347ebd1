import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from 'holdfast';
import type { FinalLog, LogEntry } from 'holdfast/checkers';
import { describeError, jsonOrUndefined } from 'holdfast/std';
import type { RunningInstance } from 'holdfast/topology';
import { request } from 'undici';
import { z } from 'zod';
import { formatOrderForLogChecker } from './history.ts';
import { limits } from './limits.ts';
import { Order } from './store-client.ts';

const Leader = z.object({ leader_id: z.number() });
const LastNumber = z.object({ order_number: z.number() });
const Page = z.object({ orders: z.array(Order) });

/** Queries a replica's read-only API. Throws `unavailable`. */
async function query<Body>(replica: RunningInstance, path: string, schema: z.ZodType<Body>): Promise<Body> {
  try {
    const signal = AbortSignal.timeout(limits.replicaTimeoutMs);
    const response = await request(`${replica.address}${path}`, { signal });
    const text = await response.body.text();
    const { data } = schema.safeParse(jsonOrUndefined(text));
    if (response.statusCode === 200 && data !== undefined) return data;
    throw new Error(`${response.statusCode} ${text.slice(0, 200)}`);
  } catch (cause) {
    const message = `${replica.name} gave no valid response to ${path} (${describeError(cause)}).`;
    throw new HoldfastError('unavailable', message, { cause });
  }
}

/** Returns undefined if the replica is down or knows no leader. */
async function leaderIdAt(replica: RunningInstance): Promise<number | undefined> {
  return (await query(replica, '/leader', Leader).catch(() => undefined))?.leader_id;
}

/** Returns the leader that the replicas report, or undefined while there is none. */
export async function leaderOf(replicas: readonly RunningInstance[]): Promise<RunningInstance | undefined> {
  for (const replica of replicas) {
    const id = await leaderIdAt(replica);
    const leader = replicas.find(({ name }) => name.endsWith(`-${id}`));
    if (leader !== undefined) return leader;
  }
  return undefined;
}

/** Whether the replica is up and connected to its peers. */
export async function isConnectedReplica(replica: RunningInstance): Promise<boolean> {
  return (await leaderIdAt(replica)) !== undefined;
}

/** Returns the highest order count among the replicas. */
export async function countOrders(replicas: readonly RunningInstance[]): Promise<number> {
  const last = await Promise.all(replicas.map((each) => query(each, '/get_last_order_number', LastNumber)));
  return Math.max(-1, ...last.map(({ order_number }) => order_number)) + 1;
}

/**
 * Returns each replica's current orders. A killed replica may still be catching up: it is awaited up to a
 * timeout, and then reported as it is. Other clients may keep ordering meanwhile.
 */
export async function fetchFinalOrderLogs(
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
    const { orders } = await query(replica, `/get_missed_orders/${last}`, Page);
    if (orders.length === 0) return { replica: replica.name, entries };
    for (const order of orders)
      entries.push({ number: order.number, content: formatOrderForLogChecker(order) });
  }
}
