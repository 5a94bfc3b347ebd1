import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { type Action, type ActResult, ask } from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import { absenceOf } from '../core/action-warnings.ts';
import { refusal } from '../core/describe.ts';
import type { Member } from './member.ts';

export type Ejection = Extract<Action, 'eject' | 'restore'>;

const path = '/_holdfast/ejection';

/**
 * Ejects instances from load balancing and restores them. Requests from all clients are serialized, so that
 * the last instance that takes calls is never ejected.
 */
export class Ejector {
  readonly #clusterKey: string;
  #work: Promise<unknown> = Promise.resolve();

  constructor(clusterKey: string) {
    this.#clusterKey = clusterKey;
  }

  /** `all` holds every process that `up` runs. */
  act(chosen: readonly Member[], action: Ejection, all: readonly Member[]): Promise<readonly ActResult[]> {
    const done = this.#work.then(async () => {
      const results: ActResult[] = [];
      for (const member of chosen) results.push(await this.#act(member, action, all));
      return results;
    });
    this.#work = done;
    return done;
  }

  async #act(member: Member, action: Ejection, all: readonly Member[]): Promise<ActResult> {
    const { instance, service } = member.spec;
    const refused = refusal(instance, action, member.view);
    if (refused !== undefined) return refused;
    const isEjection = action === 'eject';
    const no = (text: string): ActResult => ({ instance, ok: false, text });
    if (isEjection && !all.some((other) => other !== member && takesCalls(other, service)))
      return no(`${instance} is not ejected: no other instance of ${service} takes calls.`);
    const why = await this.#send(member, isEjection ? 'PUT' : 'DELETE');
    if (why !== undefined) return no(`${instance} is not ${isEjection ? 'ejected' : 'restored'}: ${why}`);
    await member.until(({ state }) => (state === 'ejected') === isEjection, limits.controlTimeoutMs);
    const registry = all.find(({ spec }) => spec.role === 'registry');
    const absence = registry && absenceOf(registry.view.state);
    const done = `${instance} is ${isEjection ? 'ejected' : 'back'}`;
    if (absence !== undefined) {
      const text = `${done}, but callers have not been notified yet: ${absence.text}`;
      return { ...no(text), undo: absence.undo };
    }
    if (!isEjection) return { instance, ok: true, text: `${done}: callers choose it again.` };
    const text = `${done}: callers pass it over.`;
    return { instance, ok: true, text, undo: `npx holdfast restore ${instance}` };
  }

  /** Resolves to an error message if the request failed. */
  async #send({ spec: { port } }: Member, method: 'PUT' | 'DELETE'): Promise<string | undefined> {
    try {
      await ask({ port, key: this.#clusterKey, path, method, waitMs: limits.ejectionTimeoutMs });
      return undefined;
    } catch (error) {
      if (error instanceof HoldfastError) return error.message;
      return `it does not respond (${describeError(error)}).`;
    }
  }
}

const takesCalls = ({ spec, view }: Member, service: string): boolean =>
  spec.service === service && view.state === 'ready' && spec.weight !== 0;
