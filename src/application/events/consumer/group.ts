import type { Kysely } from 'kysely';
import { HoldfastError, hash32, ignore } from '../../../foundation/std/index.ts';
import { bookkeeping } from '../../../storage/database/index.ts';
import type { Drainable } from '../../background/index.ts';
import { limits } from '../limits.ts';
import type { ResolvedConsumerConfig } from '../options.ts';
import { type RepeatedTask, startRepeatedTask } from '../repeat.ts';
import { type EventTableSchema, eventTables } from '../schema.ts';
import { checkConsumerRenames } from './renames.ts';
import { PartitionWorker, type PartitionWorkerDependencies } from './worker.ts';

type Membership = Pick<EventTableSchema['holdfast_event_members'], 'consumer' | 'member'>;

/**
 * Distributes the partitions of a service's consumers among its instances. Each instance renews a membership
 * row, and derives the same assignment from the unexpired rows. Safety does not depend on the assignment,
 * because the cursor's version acts as a fencing token.
 */
export class ConsumerGroup implements Drainable {
  readonly #plans: readonly ResolvedConsumerConfig[];
  readonly #parts: PartitionWorkerDependencies;
  readonly #tables: Kysely<EventTableSchema>;
  readonly #member: string;
  readonly #workers = new Map<string, PartitionWorker | 'next round'>();
  readonly #stopping = new Map<PartitionWorker, Promise<void>>();
  readonly #heartbeat: RepeatedTask;
  #isDraining = false;

  static async join(
    plans: readonly ResolvedConsumerConfig[],
    parts: PartitionWorkerDependencies,
  ): Promise<ConsumerGroup> {
    await checkConsumerRenames(plans, parts);
    for (const plan of plans) await createCursors(plan, parts);
    return new ConsumerGroup(plans, parts);
  }

  private constructor(plans: readonly ResolvedConsumerConfig[], parts: PartitionWorkerDependencies) {
    const { database, env, host, log } = parts.scope;
    this.#plans = plans;
    this.#parts = parts;
    this.#tables = bookkeeping(database, 'lease');
    // The member id is the instance name, so that a restarted instance gets its partitions back without
    // waiting for its old lease to expire.
    this.#member = env.instance ?? Buffer.from(host.random.bytes(6)).toString('hex');

    this.#heartbeat = startRepeatedTask(host.clock, limits.heartbeatMs, () =>
      this.#rebalance().catch((error: unknown) =>
        log.warn({ status: 'consumer group not renewed', error }),
      ),
    );
  }

  finish(): Promise<unknown> {
    this.#isDraining = true;
    for (const id of this.#workers.keys()) this.#stop(id);
    return Promise.all(this.#stopping.values());
  }

  async release(): Promise<void> {
    for (const worker of this.#stopping.keys()) worker.abort();
    await this.#heartbeat.close();

    const leave = this.#tables
      .deleteFrom('holdfast_event_members')
      .where('service', '=', this.#parts.service)
      .where((eb) => eb('member', '=', this.#member).or('expires', '<', this.#nowMs()));
    // A failure is ignored, because the membership lease then expires by itself.
    await leave.execute().catch(ignore);
  }

  async #rebalance(): Promise<void> {
    const alive = await this.#renew();
    if (this.#isDraining) return;

    for (const plan of this.#plans) {
      const members = alive.flatMap((row) => (row.consumer === plan.name ? row.member : [])).sort();
      for (let part = 0; part < plan.partitions; part++) this.#assign(plan, part, members);
    }
  }

  #assign(plan: ResolvedConsumerConfig, part: number, members: readonly string[]): void {
    const id = `${plan.name} ${part}`;
    const owner = members[(hash32(plan.name) + part) % members.length];
    const worker = this.#workers.get(id);

    if (owner !== this.#member) {
      this.#stop(id);
    } else if (worker === undefined && members.length > 1) {
      // The previous owner gets one heartbeat interval to stop, so that effects are not run twice.
      this.#workers.set(id, 'next round');
    } else if (!(worker instanceof PartitionWorker)) {
      this.#workers.set(id, new PartitionWorker(plan, part, this.#parts));
    }
  }

  #stop(id: string): void {
    const worker = this.#workers.get(id);
    this.#workers.delete(id);
    if (!(worker instanceof PartitionWorker)) return;

    const stopped = worker.close().then(() => void this.#stopping.delete(worker));
    this.#stopping.set(worker, stopped);
  }

  /** Renews this instance's membership, and returns all members that are alive. */
  async #renew(): Promise<Membership[]> {
    const { service } = this.#parts;
    const nowMs = this.#nowMs();
    const expires = nowMs + limits.memberLeaseMs;

    await this.#tables
      .insertInto('holdfast_event_members')
      .values(this.#plans.map(({ name }) => ({ service, consumer: name, member: this.#member, expires })))
      .onConflict((conflict) =>
        conflict.columns(['service', 'consumer', 'member']).doUpdateSet({ expires }),
      )
      .execute();

    return this.#tables
      .selectFrom('holdfast_event_members')
      .select(['consumer', 'member'])
      .where('service', '=', service)
      .where('expires', '>', nowMs)
      .execute();
  }

  #nowMs(): number {
    return Math.floor(this.#parts.scope.host.clock.wallMs());
  }
}

async function createCursors(
  plan: ResolvedConsumerConfig,
  { service, scope }: PartitionWorkerDependencies,
): Promise<void> {
  const { name: consumer, partitions: parts, source } = plan;
  const tables = eventTables(scope.database);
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
