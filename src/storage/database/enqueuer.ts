import type { HandedOver, Schema } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';

interface Enqueueable<Payload = unknown> {
  readonly name: string;
  readonly payload: Schema<Payload, unknown>;
}

export interface EnqueueOptions {
  /** The job does not start before this much time has passed. */
  readonly delayMs?: number | undefined;
  /** In place of `delayMs`: a time in milliseconds since the Unix epoch. */
  readonly dueAtMs?: number | undefined;
  /** Of the jobs that are due, those with a higher priority start first. The default is 0. */
  readonly priority?: number | undefined;
  /** If a job of this type is waiting with the same key, no second one is added. */
  readonly key?: string | undefined;
  /** The new job takes the place of the one that is waiting with its key. */
  readonly replace?: boolean | undefined;
}

/** In a transaction, each of these methods takes effect if and when the transaction commits. */
export interface TransactionalJobEnqueuer {
  /** Stores a job of `holdfast/jobs`. Returns its id, or that of the job that is waiting with its key. */
  enqueue<Payload>(
    job: Enqueueable<Payload>,
    payload: NoInfer<HandedOver<Payload>>,
    options?: EnqueueOptions,
  ): Promise<string>;
  /** Stores a job for each payload, in few statements. */
  enqueueAll<Payload>(
    job: Enqueueable<Payload>,
    payloads: readonly NoInfer<HandedOver<Payload>>[],
    options?: Omit<EnqueueOptions, 'key' | 'replace'>,
  ): Promise<string[]>;
  /**
   * Removes the waiting job with this key, or returns false. A job with this key that is already running is
   * not retried.
   */
  cancelJob(job: Enqueueable, key: string): Promise<boolean>;
}

interface Within {
  readonly tx: { withoutPlugins(): unknown };
  /** Callbacks that run once the transaction has committed. */
  readonly onCommit: (() => void)[];
}

/** @internal Stores jobs. `holdfast/jobs` implements it. */
export interface JobTable {
  add(
    job: Enqueueable,
    payloads: readonly unknown[],
    options?: EnqueueOptions,
    within?: Within,
  ): Promise<string[]>;
  cancel(job: Enqueueable, key: string, within?: Within): Promise<boolean>;
}

async function refuse({ name }: Enqueueable): Promise<never> {
  throw new HoldfastError(
    'internal',
    `The service has no job ${name}: list it in its "jobs". Jobs cannot be used until "start" has returned.`,
  );
}

export const unconfiguredJobTable: JobTable = { add: refuse, cancel: refuse };
