import { type ExecutedCall, isSuccessReply, type SimulatedCall } from '../calls/call.ts';
import type { ExplorationBudget } from './budget.ts';
import { type CandidateCall, describeCallInputOverlap, interleavingPointsOf } from './candidate.ts';
import type { ExplorationCheck } from './checks/check.ts';
import { timerDuplicationCheck } from './checks/instances.ts';
import { JobEnqueueAndFollowUpCalls } from './checks/pending-jobs.ts';
import { serializabilityCheck } from './checks/race.ts';
import { overlappingIdFieldsOf } from './conflicts.ts';
import type { ExplorationCoverage } from './coverage.ts';
import type { FindingCollector } from './findings.ts';
import { limits } from './limits.ts';
import type { ExploredSystemState } from './state.ts';
import { pseudoCallToFireTimerOnPeer } from './timers.ts';

interface Parts {
  readonly coverage: ExplorationCoverage;
  readonly findings: FindingCollector;
  readonly budget: ExplorationBudget;
  isOver(): boolean;
}

/** Chooses, for one system state, the checks for races that involve jobs or the application's timers. */
export class JobAndTimerRaceCheckSelector {
  readonly #parts: Parts;
  readonly #stateFor: (...calls: SimulatedCall[]) => ExploredSystemState;

  constructor(parts: Parts, stateFor: (...calls: SimulatedCall[]) => ExploredSystemState) {
    this.#parts = parts;
    this.#stateFor = stateFor;
  }

  /**
   * Fires an application timer in two instances: first in sequence, and then with the second instance running
   * while the first is paused at each of its interleaving points.
   */
  async raceInstances({ call: held, alone }: CandidateCall): Promise<void> {
    const { coverage, findings, isOver } = this.#parts;
    const other = pseudoCallToFireTimerOnPeer(held);
    const run = async (check: ExplorationCheck): Promise<boolean> =>
      isOver() || findings.run(check, this.#stateFor(held));
    if (await run(timerDuplicationCheck(held, other))) return;

    coverage.notePair(held, other);
    for (const point of interleavingPointsOf(alone).filter(({ job, visit }) => !job && visit <= 2)) {
      coverage.notePoint(held, point);
      const race = { held, other, point, instance: 1, mayStall: false, attempts: 1 };
      if (await run(serializabilityCheck(race))) return;
    }
  }

  /**
   * Replays the previous call, and sends each candidate call before the jobs that the previous call enqueued
   * have finished.
   */
  async overtakeJobs(previous: ExecutedCall, candidates: readonly CandidateCall[]): Promise<void> {
    const { coverage, findings, budget } = this.#parts;
    const { name, isTimer } = previous.call.operation;
    if (isTimer || !isSuccessReply(previous.reply)) return;

    const known = { ...previous.call, input: [previous.call.input, previous.reply.body] };
    for (const { call, behaviour } of candidates) {
      const { operation } = call;
      const used = coverage.tablesOf(operation.name);
      const sharesTables = [...coverage.jobTablesOf(name)].some((table) => used.has(table));
      if (operation.isTimer || operation.method === 'GET' || !sharesTables) continue;

      const shared = overlappingIdFieldsOf(describeCallInputOverlap(call, known));
      const key = `follow-up ${name} ${Object.keys(previous.written)} ${behaviour} ${shared}`;
      if (shared.length === 0 || this.#parts.isOver() || !coverage.isDue(key, limits.followUpSamples))
        continue;

      const after = this.#stateFor(previous.call, call);
      const state = after.with(after.mode, after.history.slice(0, -1));
      const followUp = new JobEnqueueAndFollowUpCalls(previous, call);
      await budget.spendOn(operation.name, async () => {
        const [, reply] = (await state.observeOnce(followUp.whileQueued)).replies;
        if (reply === undefined) return;
        coverage.noteReply(call, reply);
        coverage.notePair(previous.call, call);
        if (await findings.run(followUp.jobsEndCheck, state)) return;

        for (const { point, check } of await followUp.checks(state)) {
          coverage.notePoint(previous.call, point);
          if (this.#parts.isOver() || (await findings.run(check, state))) return;
        }
      });
    }
  }
}
