import { HoldfastError } from '../../foundation/std/index.ts';
import type { ServiceContext } from '../service/index.ts';
import { settlesWithin } from './settles.ts';

/** How long a stopping instance lets its background work finish. */
const finishMs = 5_000;

/** What a job, a consumer and a saga's step get in their context. */
export interface Abortable {
  /**
   * Aborted at the attempt's timeout, and when the instance cannot wait any longer to stop. For a job or a
   * step, it is also aborted when the lease is lost.
   */
  readonly signal: AbortSignal;
}

export const stoppingError = (): HoldfastError =>
  new HoldfastError('cancelled', 'The instance is stopping.');

/** Background work that holds leases. */
export interface Drainable {
  /**
   * Stops accepting work, and resolves when the work in flight has ended. The leases are still renewed
   * meanwhile.
   */
  finish(): Promise<unknown>;
  /** Releases the leases. */
  release(hasFinished: boolean): Promise<void>;
}

/** Drains `work` when the service drains. The returned function starts that drain, or joins it if begun. */
export function drainWorkOnServiceDrain(context: ServiceContext, work: Drainable): () => Promise<void> {
  let drained: Promise<void> | undefined;

  const drain = (): Promise<void> => {
    drained ??= settlesWithin(context.host.clock, work.finish(), finishMs).then((hasFinished) =>
      work.release(hasFinished),
    );
    return drained;
  };

  context.onDrain(drain);
  return drain;
}
