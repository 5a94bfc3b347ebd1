import {
  type ExplorationCheckName,
  type FindingEvidence,
  findingId,
  isWarningLevelCheck,
} from '../report/finding.ts';
import type { CheckViolation, ExplorationCheck } from './checks/check.ts';
import { violationEvidenceOf } from './evidence.ts';
import { limits } from './limits.ts';
import type { ExploredSystemState } from './state.ts';

const idOf = ({ check, subject }: CheckViolation): string => findingId(check, subject);

/** Runs checks, and keeps each distinct violation that can be reproduced after restarting the system. */
export class FindingCollector {
  readonly confirmed = new Map<string, FindingEvidence>();
  /** How often each unconfirmed violation has been investigated. */
  readonly #investigations = new Map<string, number>();
  /** The violations that were reproducible with restored tables, but not after a restart of the system. */
  readonly #doubts = new Set<string>();

  get unconfirmed(): string[] {
    return [...this.#doubts].filter((id) => !this.confirmed.has(id));
  }

  has(check: ExplorationCheckName, subject: string): boolean {
    return this.confirmed.has(findingId(check, subject));
  }

  /** Resolves to whether the check shows a confirmed failure, new or not. */
  async run(check: ExplorationCheck, state: ExploredSystemState): Promise<boolean> {
    const suspected = await check(state);
    if (suspected === undefined) return false;

    const id = idOf(suspected);
    const count = this.#investigations.get(id) ?? 0;
    if (count >= limits.investigationsMax) {
      this.#doubts.add(id);
    } else if (!this.confirmed.has(id)) {
      this.#investigations.set(id, count + 1);
      await this.#investigate(check, suspected, state);
    }

    return this.confirmed.has(id) && !isWarningLevelCheck(suspected.check);
  }

  async #investigate(
    check: ExplorationCheck,
    suspected: CheckViolation,
    state: ExploredSystemState,
  ): Promise<void> {
    const id = idOf(suspected);
    const repeat = async (from: ExploredSystemState): Promise<CheckViolation | undefined> => {
      const violation = await check(from);
      return violation && idOf(violation) === id ? violation : undefined;
    };

    const studied = await study(suspected, state, repeat);
    if (studied === undefined) return;
    this.#doubts.add(id);

    // Shrinking tries many call sequences, so one of them may fail by chance. Two more runs, each after a
    // restart of the system, confirm that the failure is reproducible.
    for (const history of new Set([await shrink(studied, repeat), state.history])) {
      if (!(await repeat(state.with({ ...studied.mode, isFresh: true }, history)))) continue;
      const careful = state.with({ isFresh: true, isCareful: true }, history);
      const violation = await repeat(careful);
      if (violation === undefined) continue;

      this.confirmed.set(id, violationEvidenceOf(violation, careful));
      return;
    }
  }
}

/**
 * Repeats trials to learn which values are random. Resolves to a state in which the violation remains, if
 * there is one.
 */
async function study(
  { check, allowed }: CheckViolation,
  state: ExploredSystemState,
  repeat: ExplorationCheck,
): Promise<ExploredSystemState | undefined> {
  if (allowed.length === 0) return state;

  // Restoring tables does not reset in-memory state, so some trials are reproducible only after a restart.
  const needsFresh = state.mode.isFresh || check === 'instances';
  for (const isFresh of needsFresh ? [true] : [false, true]) {
    const studied = state.with({ isFresh, isHasty: check !== 'residue' });
    if (!(await repeat(studied))) return undefined;
    if (await studied.study()) return (await repeat(studied)) && studied;
  }
  return undefined;
}

/** Takes calls out of the history, in ever smaller groups, while the violation remains (Zeller's ddmin). */
async function shrink(
  state: ExploredSystemState,
  repeat: ExplorationCheck,
): Promise<ExploredSystemState['history']> {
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
