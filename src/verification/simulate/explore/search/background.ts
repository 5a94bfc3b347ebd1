import { isSuccessReply } from '../../calls/call.ts';
import { type CandidateCall, interleavingPointsOf, sharedFieldsOf } from '../candidate.ts';
import { timerDuplicationCheck } from '../checks/instances.ts';
import { JobEnqueueAndFollowUpCalls } from '../checks/pending-jobs.ts';
import { serializabilityCheck } from '../checks/race.ts';
import { limits } from '../limits.ts';
import { pseudoCallToFireTimerOnPeer } from '../timers.ts';
import { sharedIdFieldsOf } from './conflicts.ts';
import { Stage } from './stage.ts';

/**
 * Fires an application timer in two instances: first in sequence, and then with the second instance running
 * while the first is paused at each of its interleaving points.
 */
export async function raceTimerInstances(
  stage: Stage,
  { call: held, alone }: CandidateCall,
): Promise<void> {
  const other = pseudoCallToFireTimerOnPeer(held);
  if (await stage.run(timerDuplicationCheck(held, other), held)) return;

  for (const point of interleavingPointsOf(alone).filter(({ job, visit }) => !job && visit <= 2)) {
    const race = { held, other, point, instance: 1, mayStall: false, attempts: 1 };
    if (await stage.disturb(serializabilityCheck(race), point, held, other)) return;
  }
}

/** Replays the previous call, and sends each candidate before the jobs that it enqueued have finished. */
export async function overtakeJobs(stage: Stage): Promise<void> {
  const { coverage, budget, isOver, isAimedAt } = stage.search;
  const previous = stage.history.at(-1);
  if (previous === undefined || previous.call.operation.isTimer || !isSuccessReply(previous.reply)) return;

  const { name } = previous.call.operation;
  const known = { ...previous.call, input: [previous.call.input, previous.reply.body] };
  for (const { call, behaviour } of stage.usable) {
    const { operation } = call;
    const used = coverage.tablesOf(operation.name);
    const sharesTables = [...coverage.jobTablesOf(name)].some((table) => used.has(table));
    if (operation.isTimer || operation.method === 'GET' || !sharesTables) continue;
    if (!isAimedAt(name) && !isAimedAt(operation.name)) continue;

    const shared = sharedIdFieldsOf(call, known);
    const key = `follow-up ${name} ${Object.keys(previous.written)} ${behaviour} ${shared}`;
    const samples = shared.length > 0 ? limits.followUpSamples : 1;
    if (sharedFieldsOf(call, known).length === 0 || isOver() || !coverage.isDue(key, samples)) continue;

    const before = new Stage(stage.search, stage.history.slice(0, -1));
    const state = before.stateFor(previous.call, call);
    const followUp = new JobEnqueueAndFollowUpCalls(previous, call);
    await budget.spendOn(operation.name, async () => {
      const [, reply] = (await state.observeOnce(followUp.whileQueued)).replies;
      if (reply === undefined) return;
      coverage.noteReply(call, reply);
      if (await before.run(followUp.jobsEndCheck, previous.call, call)) return;

      for (const { point, check } of await followUp.checks(state)) {
        if (await before.disturb(check, point, previous.call, call)) return;
      }
    });
  }
}
