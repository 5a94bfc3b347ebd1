import type { Fault } from '../../../foundation/host/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { type FaultPlan, isConnectionRefused, requestJson } from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import type { SupervisedProcess } from './member.ts';

const path = '/_holdfast/faults';

/** Injects faults into the services of a topology, and removes them. */
export class FaultInjector {
  readonly #clusterKey: string;
  /** The processes that may have active faults. A restarted process has none. */
  #afflicted: ReadonlySet<SupervisedProcess> = new Set();
  #work: Promise<unknown> = Promise.resolve();

  constructor(clusterKey: string) {
    this.#clusterKey = clusterKey;
  }

  /**
   * Replaces all active faults. Plans are applied in order, so that a late one cannot undo a recovery.
   * Rejects with `unavailable` if a service does not receive the plan.
   */
  impose(plan: FaultPlan, members: readonly SupervisedProcess[]): Promise<void> {
    const done = this.#work.then(async () => {
      const chosen = members.filter(({ spec }) => plan[spec.instance] !== undefined);
      const all = new Set([...this.#afflicted, ...chosen]);
      this.#afflicted = all;
      await Promise.all([...all].map((member) => this.#send(member, plan[member.spec.instance] ?? [])));
      this.#afflicted = new Set(chosen);
    });
    this.#work = done.catch(() => {});
    return done;
  }

  async #send(member: SupervisedProcess, faults: readonly Fault[]): Promise<void> {
    const { instance, port } = member.spec;
    const { pid } = member.view;
    const to = { port, key: this.#clusterKey, path, waitMs: limits.faultTimeoutMs };
    try {
      await requestJson({ ...to, method: 'DELETE' });
      for (const fault of faults) await requestJson({ ...to, body: fault });
    } catch (error) {
      // A process that has exited has no faults left to remove.
      if (faults.length === 0 && (isConnectionRefused(error) || member.view.pid !== pid)) return;
      const text = `${instance} did not receive its fault plan: ${describeError(error)}`;
      throw new HoldfastError('unavailable', text, { cause: error });
    }
  }
}
