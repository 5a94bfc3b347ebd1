import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import {
  type ControlActionResult,
  type ProcessAction,
  requestJson,
} from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import { describeRegistryOutage } from '../core/action-warnings.ts';
import { processActionRefusal } from '../core/describe.ts';
import type { ProcessFleet } from './fleet.ts';
import type { SupervisedProcess } from './member.ts';

export type EjectionAction = Extract<ProcessAction, 'eject' | 'restore'>;

const path = '/_holdfast/ejection';

/**
 * Ejects instances from load balancing and restores them. Requests from all clients are serialized, so that
 * the last instance that takes calls is never ejected.
 */
export class InstanceEjector {
  readonly #clusterKey: string;
  #work: Promise<unknown> = Promise.resolve();

  constructor(clusterKey: string) {
    this.#clusterKey = clusterKey;
  }

  act(
    chosen: readonly SupervisedProcess[],
    action: EjectionAction,
    fleet: ProcessFleet,
  ): Promise<readonly ControlActionResult[]> {
    const done = this.#work.then(async () => {
      const results: ControlActionResult[] = [];
      for (const member of chosen) results.push(await this.#act(member, action, fleet));
      return results;
    });
    this.#work = done;
    return done;
  }

  async #act(
    member: SupervisedProcess,
    action: EjectionAction,
    fleet: ProcessFleet,
  ): Promise<ControlActionResult> {
    const { instance, service, port } = member.spec;
    const refused = processActionRefusal(instance, action, member.view);
    if (refused !== undefined) return refused;

    const isEjection = action === 'eject';
    const failed = (text: string): ControlActionResult => ({ instance, ok: false, text });
    if (isEjection && !fleet.members.some((other) => other !== member && takesCalls(other, service)))
      return failed(`${instance} is not ejected: no other instance of ${service} takes calls.`);

    try {
      const method = isEjection ? 'PUT' : 'DELETE';
      await requestJson({ port, key: this.#clusterKey, path, method, waitMs: limits.ejectionTimeoutMs });
    } catch (error) {
      const why =
        error instanceof HoldfastError ? error.message : `it does not respond (${describeError(error)}).`;
      return failed(`${instance} is not ${isEjection ? 'ejected' : 'restored'}: ${why}`);
    }

    await member.until(({ state }) => (state === 'ejected') === isEjection, limits.controlTimeoutMs);
    const absence = fleet.registry && describeRegistryOutage(fleet.registry.view.state);
    const done = `${instance} is ${isEjection ? 'ejected' : 'back'}`;
    if (absence !== undefined) {
      const text = `${done}, but callers have not been notified yet: ${absence.text}`;
      return { ...failed(text), undo: absence.undo };
    }

    if (!isEjection) return { instance, ok: true, text: `${done}: callers choose it again.` };
    const text = `${done}: callers pass it over.`;
    return { instance, ok: true, text, undo: `npx holdfast restore ${instance}` };
  }
}

const takesCalls = ({ spec, view }: SupervisedProcess, service: string): boolean =>
  spec.service === service && view.state === 'ready' && spec.weight !== 0;
