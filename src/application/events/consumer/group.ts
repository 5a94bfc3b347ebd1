import { HoldfastError, hash32 } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { ConsumerPlan } from '../options.ts';
import { repeat, type Task } from '../repeat.ts';
import { ownTables } from '../schema.ts';
import { PartitionWorker, type WorkerParts } from './worker.ts';

/**
 * Shares the partitions of a service's consumers among its instances. Each instance renews a membership row,
 * and derives the same assignment from the unexpired rows. Safety comes from the cursor's version, not from
 * the assignment.
 */
export async function joinGroup(plans: readonly ConsumerPlan[], parts: WorkerParts): Promise<Task> {
  const { service, scope } = parts;
  const { clock, random } = scope.host;
  for (const plan of plans) await createCursors(plan, parts);
  const tables = ownTables(scope.database);
  // An instance that restarts under its name gets its partitions back without waiting for its lease.
  const member = scope.env.instance ?? Buffer.from(random.bytes(6)).toString('hex');
  const workers = new Map<string, PartitionWorker | 'next round'>();
  const stopping = new Set<Promise<void>>();
  const stop = (id: string): void => {
    const worker = workers.get(id);
    workers.delete(id);
    if (!(worker instanceof PartitionWorker)) return;
    const stopped: Promise<void> = worker.close().then(() => void stopping.delete(stopped));
    stopping.add(stopped);
  };
  const rebalance = async (): Promise<void> => {
    const alive = await renew(plans, member, parts);
    for (const plan of plans) {
      const members = alive.flatMap((row) => (row.consumer === plan.name ? row.member : [])).sort();
      for (let part = 0; part < plan.partitions; part++) {
        const id = `${plan.name} ${part}`;
        if (members[(hash32(plan.name) + part) % members.length] !== member) stop(id);
        // The previous owner gets one round to notice, so that effects are not run twice.
        else if (!workers.has(id) && members.length > 1) workers.set(id, 'next round');
        else if (typeof workers.get(id) !== 'object')
          workers.set(id, new PartitionWorker(plan, part, parts));
      }
    }
  };
  const task = repeat(clock, limits.heartbeatMs, () =>
    rebalance().catch((error: unknown) => scope.log.warn({ status: 'consumer group not renewed', error })),
  );
  return {
    async close() {
      await task.close();
      for (const id of workers.keys()) stop(id);
      await Promise.all(stopping);
      const leave = tables
        .deleteFrom('holdfast_event_members')
        .where('service', '=', service)
        .where((eb) => eb('member', '=', member).or('expires', '<', Math.floor(clock.wallMs())));
      // If this fails, the lease expires.
      await leave.execute().catch(() => {});
    },
  };
}

/** Renews this instance's membership, and returns all members that are alive. */
async function renew(plans: readonly ConsumerPlan[], member: string, { service, scope }: WorkerParts) {
  const tables = ownTables(scope.database);
  const nowMs = Math.floor(scope.host.clock.wallMs());
  const expires = nowMs + limits.memberLeaseMs;
  await tables
    .insertInto('holdfast_event_members')
    .values(plans.map(({ name }) => ({ service, consumer: name, member, expires })))
    .onConflict((conflict) => conflict.columns(['service', 'consumer', 'member']).doUpdateSet({ expires }))
    .execute();
  return tables
    .selectFrom('holdfast_event_members')
    .select(['consumer', 'member'])
    .where('service', '=', service)
    .where('expires', '>', nowMs)
    .execute();
}

async function createCursors(plan: ConsumerPlan, { service, scope }: WorkerParts): Promise<void> {
  const { name: consumer, partitions: parts, source } = plan;
  const tables = ownTables(scope.database);
  const stored = await tables
    .selectFrom('holdfast_event_cursors')
    .select(['parts', 'source'])
    .where((eb) => eb.and({ service, consumer }))
    .executeTakeFirst();
  if (stored !== undefined && (stored.parts !== parts || stored.source !== source)) {
    const text =
      `The consumer ${consumer} has read ${stored.source} in ${stored.parts} partitions, and cannot change ` +
      `to ${source} in ${parts}. Restore that, or rename it to start again from the oldest event.`;
    throw new HoldfastError('failed_precondition', text);
  }
  if (stored !== undefined) return;
  const start = {
    service,
    consumer,
    parts,
    source,
    stream: '',
    position: 0,
    version: 0,
    mark: '',
    lost: 0,
  };
  await tables
    .insertInto('holdfast_event_cursors')
    .values(Array.from({ length: parts }, (_, part) => ({ ...start, part })))
    .onConflict((conflict) => conflict.doNothing())
    .execute();
}
