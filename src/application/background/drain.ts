import type { ServiceContext } from '../service/index.ts';
import { settlesWithin } from './settles.ts';

/** How long a stopping instance lets its background work finish. */
const finishMs = 5_000;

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
