import { isDeepStrictEqual } from 'node:util';
import type { Fault } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { FaultPlan } from '../../../operations/control/index.ts';
import type { ExperimentContext } from '../../../operations/topology/index.ts';
import type { DrillParticipant, HeldDrill } from './held-drill.ts';
import type { ProcessWithFaults } from './process-faults.ts';

type Action = Parameters<ExperimentContext['act']>[0];
type Remedy = 'start' | 'resume';

const remedies: Partial<Record<Action, Remedy>> = { kill: 'start', stop: 'start', pause: 'resume' };

/** What one experiment has broken, so that leaving its page undoes that and nothing else. */
export class ExperimentFaults implements DrillParticipant {
  readonly system: string;
  /** The number of the step that runs. Undefined during free play. */
  runningStep: number | undefined;
  readonly #drill: HeldDrill;
  /** By instance. */
  readonly #owedRemedies = new Map<string, Remedy>();
  /** The step that has halted each instance, and the step that has imposed each fault. */
  readonly #haltingSteps = new Map<string, number | undefined>();
  readonly #imposingSteps = new WeakMap<Fault, number | undefined>();

  constructor(system: string, drill: HeldDrill) {
    this.system = system;
    this.#drill = drill;
  }

  get plan(): FaultPlan {
    return this.#drill.planOf(this);
  }

  impose(plan: FaultPlan): Promise<void> {
    for (const fault of Object.values(plan).flat()) {
      if (!this.#imposingSteps.has(fault)) this.#imposingSteps.set(fault, this.runningStep);
    }
    return this.#drill.impose(this, plan);
  }

  async act(action: Action, name: string): Promise<void> {
    const { results } = await this.#drill.act(this, action, name);
    const affected = results.filter(({ ok }) => ok).map(({ instance }) => instance);
    for (const instance of affected) {
      const remedy = remedies[action];
      if (remedy === undefined) this.#owedRemedies.delete(instance);
      else this.#owedRemedies.set(instance, remedy);
      this.#haltingSteps.set(instance, remedy === undefined ? undefined : this.runningStep);
    }

    // Killing a service succeeds even if some of its instances are down already.
    if (action === 'kill' && affected.length > 0) return;

    const failed = results.find(({ ok }) => !ok);
    if (failed !== undefined) throw new HoldfastError('failed_precondition', failed.text);
  }

  /** Leaves out what this step and the earlier ones have broken, which the step is meant to run with. */
  unintendedIn(step: number, rows: readonly ProcessWithFaults[]): ProcessWithFaults[] {
    const isIntended = (cause: number | undefined): boolean => cause !== undefined && cause <= step;

    const notHalted = rows.filter(({ instance }) => !isIntended(this.#haltingSteps.get(instance)));
    return notHalted.map((row) => {
      const own = this.plan[row.instance] ?? [];
      const intended = own.filter((fault) => isIntended(this.#imposingSteps.get(fault)));
      const faults = row.faults.filter((fault) => !intended.some((each) => isDeepStrictEqual(each, fault)));
      return { ...row, faults };
    });
  }

  noteHealing(): void {
    this.#haltingSteps.clear();
  }

  async undo(): Promise<void> {
    await this.#drill.during(async () => {
      const owed = [...this.#owedRemedies];
      await Promise.allSettled(owed.map(([instance, remedy]) => this.#drill.act(this, remedy, instance)));
      await this.impose({});
    });
  }
}
