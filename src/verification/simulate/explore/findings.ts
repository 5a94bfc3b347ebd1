import { type CheckName, type Evidence, findingId, isWarning } from '../report/finding.ts';
import type { Check, Violation } from './checks/check.ts';
import { evidenceOf } from './evidence.ts';
import { limits } from './limits.ts';
import type { State } from './state.ts';

const idOf = ({ check, subject }: Violation): string => findingId(check, subject);

/** Runs checks, and keeps each distinct violation that fresh starts of the system confirm. */
export class Findings {
  readonly confirmed = new Map<string, Evidence>();
  /** How often each suspicion did not repeat. */
  readonly #dismissals = new Map<string, number>();

  get unconfirmed(): string[] {
    return [...this.#dismissals.keys()].filter((id) => !this.confirmed.has(id));
  }

  has(check: CheckName, subject: string): boolean {
    return this.confirmed.has(findingId(check, subject));
  }

  /** Resolves to whether the check shows a confirmed failure, new or not. */
  async run(check: Check, state: State): Promise<boolean> {
    const suspected = await check(state);
    if (suspected === undefined) return false;

    const id = idOf(suspected);
    const isOpen = !this.confirmed.has(id) && (this.#dismissals.get(id) ?? 0) < limits.suspicionsMax;
    if (isOpen) await this.#investigate(check, suspected, state);
    return this.confirmed.has(id) && !isWarning(suspected.check);
  }

  async #investigate(check: Check, suspected: Violation, state: State): Promise<void> {
    const id = idOf(suspected);
    const repeat = async (from: State): Promise<Violation | undefined> => {
      const violation = await check(from);
      return violation && idOf(violation) === id ? violation : undefined;
    };
    const dismiss = (): void => void this.#dismissals.set(id, (this.#dismissals.get(id) ?? 0) + 1);

    // Restoring tables does not reset memory, so trials may repeat only from a fresh start.
    let mode = suspected.check === 'instances' ? { isFresh: true } : state.mode;
    for (let isStudied = suspected.allowed.length === 0; !isStudied; ) {
      const studied = state.with({ ...mode, isHasty: suspected.check !== 'residue' });
      if (!(await repeat(studied))) return mode.isFresh ? dismiss() : undefined;
      isStudied = await studied.study();
      if (isStudied && !(await repeat(studied))) return;
      if (!isStudied && mode.isFresh) return dismiss();
      if (!isStudied) mode = { isFresh: true };
    }

    const shortest = await shrink(state.with({ ...mode, isHasty: true }), repeat);
    for (const history of new Set([shortest, state.history])) {
      const fresh = state.with({ isFresh: true, isCareful: true }, history);
      const violation = await repeat(fresh);
      if (violation !== undefined) return void this.confirmed.set(id, evidenceOf(violation, fresh));
    }
    dismiss();
  }
}

/** Takes calls out of the history, in ever smaller groups, while the violation remains (Zeller's ddmin). */
async function shrink(state: State, repeat: Check): Promise<State['history']> {
  let { history } = state;
  let runs = 0;
  for (let size = Math.ceil(history.length / 3); size > 0; size = Math.floor(size / 2)) {
    for (let end = history.length; end > 0 && runs++ < limits.shrinkRunsMax; end -= size) {
      const shorter = [...history.slice(0, Math.max(0, end - size)), ...history.slice(end)];
      if (await repeat(state.with(state.mode, shorter))) history = shorter;
    }
  }
  return history;
}
