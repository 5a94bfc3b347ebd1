import type { UntestedPart } from '../report/finding.ts';
import { type ExplorationCheckName, type FindingEvidence, isWarningLevelCheck } from '../report/finding.ts';
import { acceptingEntriesOf, isReplayOf, shortIdOf } from '../report/identity.ts';
import { findingSeverityOf, type SeverityPolicy } from '../report/publish.ts';
import type { CheckViolation, ExplorationCheck } from './checks/check.ts';
import { violationEvidenceOf } from './evidence.ts';
import { type Verdict, verdictOn } from './judgement/verdict.ts';
import { limits } from './limits.ts';
import type { TrialExecutionOptions } from './sessions.ts';
import type { ExploredSystemState } from './state.ts';

export interface FindingPolicy extends SeverityPolicy {
  /** The id of a finding at which to stop. */
  readonly until: string | undefined;
  onFinding(evidence: FindingEvidence): void;
}

/** Runs checks, and keeps each distinct violation that can be reproduced after restarting the system. */
export class FindingCollector {
  readonly confirmed = new Map<string, FindingEvidence>();
  readonly #policy: FindingPolicy;
  /** How often each unconfirmed violation has been investigated. */
  readonly #investigations = new Map<string, number>();
  /** The suspected failures that were neither confirmed nor explained. */
  readonly #doubts = new Map<string, Verdict>();
  /** The checks that have shown only noise, by the ids of their warnings. */
  readonly #noisy = new Map<
    string,
    { check: ExplorationCheck; state: ExploredSystemState; violation: CheckViolation }
  >();

  constructor(policy: FindingPolicy) {
    this.#policy = policy;
  }

  get unconfirmed(): UntestedPart[] {
    return [...this.#doubts.values()]
      .filter(({ id }) => this.confirmed.get(id)?.noise === undefined)
      .filter(
        (verdict) => !this.has(verdict.check, verdict.subject) && this.#covering(verdict) === undefined,
      )
      .map(({ id, subject }) => ({
        subject,
        cause: `A suspected ${id} was not confirmed from a fresh start.`,
        remedy: 'It may depend on chance or on memory: try another seed.',
      }));
  }

  get hasReplayed(): boolean {
    const { until, accept } = this.#policy;
    if (until === undefined) return false;

    // Behind noise, a tolerated error or an accepted difference, the same short id may have a failure.
    const isFinal = (each: FindingEvidence): boolean =>
      this.#isFailure(each) || isWarningLevelCheck(each.check) || Object.hasOwn(accept, until);
    return [...this.confirmed.values()].some((each) => isReplayOf(until, each) && isFinal(each));
  }

  get hasFailureToReport(): boolean {
    return (
      this.#policy.until === undefined && [...this.confirmed.values()].some((each) => this.#isFailure(each))
    );
  }

  /** Whether a check has nothing more to say about a subject. Noise and accepted findings settle nothing. */
  has(check: ExplorationCheckName, subject: string): boolean {
    return [...this.confirmed.values()].some(
      (each) =>
        each.check === check &&
        each.subject === subject &&
        (this.#isFailure(each) || isWarningLevelCheck(check)),
    );
  }

  /** Whether a finding with this short id is to be replayed, or is accepted. */
  isExpected(shortId: string): boolean {
    const { accept, until = '' } = this.#policy;
    return [until, ...Object.keys(accept)].map(shortIdOf).includes(shortId);
  }

  add(evidence: FindingEvidence): void {
    this.confirmed.set(evidence.id, evidence);
    this.#policy.onFinding(evidence);
  }

  /** Resolves to whether the check shows a confirmed failure, new or not. */
  async run(check: ExplorationCheck, state: ExploredSystemState): Promise<boolean> {
    const suspected = await check(state);
    if (suspected === undefined) return false;

    const verdict = verdictOn(suspected, state.comparison);
    const finding = this.#covering(verdict) ?? (await this.#examine(check, suspected, state));
    if (finding === undefined) return false;
    if (!this.#isAccepted(finding) || finding.check !== 'crash') return this.#isFailure(finding);

    // The accepted rows may have kept the check from judging the outside requests of the same trial.
    const { accepted } = state.comparison;
    const places = finding.differsIn.filter((place) => !accepted.has(place));
    for (const place of places) accepted.add(place);
    return places.length > 0 && this.run(check, state);
  }

  /** Checks again what passed for noise, if later calls have shown that the application depends on it. */
  async reviewNoise(): Promise<void> {
    for (const [id, { check, state, violation }] of [...this.#noisy]) {
      if (!verdictOn(violation, state.comparison).isNoise && this.confirmed.get(id)?.doubt)
        await this.run(check, state);
    }
  }

  #isFailure(evidence: FindingEvidence): boolean {
    return findingSeverityOf(evidence, this.#policy) === 'failure';
  }

  #isAccepted(evidence: FindingEvidence): boolean {
    return findingSeverityOf(evidence, this.#policy) === 'accepted';
  }

  /** Returns the confirmed finding that leaves nothing to report about a violation. */
  #covering(verdict: Verdict): FindingEvidence | undefined {
    const { accept, until } = this.#policy;
    const isAskedFor = [verdict.id, verdict.shortId].some(
      (id) => id === until || Object.hasOwn(accept, id),
    );

    return [...this.confirmed.values()].find((each) => {
      if (each.check !== verdict.check || each.subject !== verdict.subject) return false;
      if (each.doubt !== undefined && verdict.doubt === undefined) return false;
      if (this.#isFailure(each)) return each.shortId === verdict.shortId && !verdict.isWarning;
      if (each.shortId !== verdict.shortId && isAskedFor) return false;
      if (isWarningLevelCheck(each.check)) return true;

      // A server error that happens undisturbed may be tolerated. One that a race causes is not.
      if (each.check === 'error' && !this.#isAccepted(each))
        return each.isDisturbed || verdict.baseline === undefined;
      return (
        each.id === verdict.id ||
        (verdict.differsIn.length > 0 && verdict.differsIn.every((place) => each.differsIn.includes(place)))
      );
    });
  }

  async #examine(
    check: ExplorationCheck,
    suspected: CheckViolation,
    state: ExploredSystemState,
  ): Promise<FindingEvidence | undefined> {
    const verdict = verdictOn(suspected, state.comparison);
    const { id } = verdict;
    const count = this.#investigations.get(id) ?? 0;
    if (count >= limits.investigationsMax) return undefined;
    this.#investigations.set(id, count + 1);

    // A finding that cannot fail the run for lack of evidence is not worth the fresh starts.
    const isDoubtful = verdict.doubt !== undefined;
    const evidence = isDoubtful
      ? violationEvidenceOf(suspected, state)
      : await this.#confirm(check, suspected, state);
    if (verdict.isNoise) this.#noisy.set(id, { check, state, violation: suspected });
    if (evidence === undefined) return undefined;

    const known = this.confirmed.get(evidence.id);
    if (known === undefined || !this.#isFailure(known)) this.add(evidence);
    return evidence;
  }

  async #confirm(
    check: ExplorationCheck,
    suspected: CheckViolation,
    state: ExploredSystemState,
  ): Promise<FindingEvidence | undefined> {
    const { accept } = this.#policy;
    const first = verdictOn(suspected, state.comparison);
    const isAccepted = (verdict: Verdict): boolean => acceptingEntriesOf(accept, verdict).length > 0;
    const repeat = async (from: ExploredSystemState): Promise<CheckViolation | undefined> => {
      const violation = await check(from);
      const verdict = violation && verdictOn(violation, from.comparison);
      const isSame =
        verdict?.shortId === first.shortId &&
        verdict.doubt === undefined &&
        (isAccepted(first) || !isAccepted(verdict));
      return isSame && this.#covering(verdict) === undefined ? violation : undefined;
    };

    if (!first.isWarning && !isAccepted(first)) this.#doubts.set(first.id, first);
    const studied = await study(suspected, state, repeat);
    if (studied === 'explained') this.#doubts.delete(first.id);
    if (typeof studied === 'string') return undefined;

    for await (const history of historiesToConfirm(studied, repeat)) {
      // Waiting for deferred writes also lets a short reservation expire, so a race for it looks serial.
      for (const isCareful of suspected.check === 'race' ? [true, false] : [true]) {
        const final = state.with(
          { isFresh: true, restarts: restartsFor(suspected), hasSites: true, isCareful },
          history,
        );
        const violation = await repeat(final);
        if (violation === undefined) continue;

        this.#doubts.delete(first.id);
        return violationEvidenceOf(violation, final);
      }
    }
    return undefined;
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
): Promise<ExploredSystemState | 'explained' | 'unrepeatable'> {
  if (allowed.length === 0) return state;

  // Restoring tables does not reset in-memory state, so some trials are reproducible only after a restart.
  const needsFresh = state.mode.isFresh || check === 'instances';
  for (const isFresh of needsFresh ? [true] : [false, true]) {
    const studied = state.with({ ...state.mode, isFresh, isHasty: check !== 'residue' });
    if (!(await repeat(studied))) return 'explained';
    if (await studied.study()) return (await repeat(studied)) ? studied : 'explained';
  }
  return 'unrepeatable';
}

/** A failure is confirmed after a restart. Its baselines need one only if no fault is involved. */
function restartsFor({ check, found }: CheckViolation): TrialExecutionOptions['restarts'] {
  if (isWarningLevelCheck(check)) return undefined;
  return found.struck === undefined || check === 'stale' ? 'all' : 'disturbed';
}

/** Yields the shortest history that shows a violation, if starts are cheap, and then the whole. */
async function* historiesToConfirm(
  state: ExploredSystemState,
  repeat: ExplorationCheck,
): AsyncGenerator<ExploredSystemState['history']> {
  const shortest = state.isSlowToStart ? state.history : await shrink(state, repeat);

  // Shrinking tries many call sequences, so one of them may fail by chance.
  const isShorter = shortest !== state.history;
  if (isShorter && (await repeat(state.with({ ...state.mode, isFresh: true }, shortest)))) yield shortest;
  yield state.history;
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
