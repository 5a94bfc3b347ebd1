import { describeReply } from '../calls/describe.ts';
import { wasRefusedInReplay } from '../calls/divergence.ts';
import { limits } from '../observation/limits.ts';
import { isThrottledReply } from '../observation/wear.ts';
import {
  type CallScript,
  distinctCalls,
  type ExecutedCall,
  isSuccessReply,
  type SimulatedCall,
} from '../run/call.ts';
import { unsimulatedReply } from '../run/unsimulated.ts';
import { addCandidates, detectDeadline, detectIncidentalKeys } from './control-runs.ts';
import { searchPhases } from './phases.ts';
import { raceAtQuota, raceReordered, raceTwins, raceVariations } from './rearrangements.ts';
import { type SearchContext, Stage, type WaitingChecks } from './stage.ts';

/** Explores a recording or a workload breadth first: each phase visits every step before the next begins. */
export async function searchScript(search: SearchContext, script: CallScript): Promise<void> {
  search.announce('replaying the calls');
  await observeMiddleware(search, script);
  const { history, stages } = await surveyUntilSettled(search, script);

  const atEachStage = async (
    activity: string,
    run: (stage: Stage, step: ExecutedCall | undefined) => Promise<void>,
  ): Promise<void> => {
    search.budget.beginPhase();
    for (const [index, stage] of stages.entries()) {
      const step = history[index];
      search.announce(step ? `${activity}, at ${step.call.operation.name}` : activity);
      if (!search.isOver()) await search.guard(stage.history, () => run(stage, step));
    }
    await runRequeued(search);
  };

  for (const { activity, run } of searchPhases) await atEachStage(activity, run);
  await atEachStage('racing variations of each write', raceVariations);

  search.announce('racing two users and two entities');
  await raceReordered(search, script);
  await raceTwins(search, script, history);
  await atEachStage('repeating each write up to its quota', raceAtQuota);

  search.announce('trying the remaining pairs and points');
  while (search.postponed.length + search.requeued.length > 0) {
    await runWaiting(search, search.postponed);
    await runRequeued(search);
  }
}

function runRequeued(search: SearchContext): Promise<void> {
  search.announce('looking further at the operations that have failed');
  return runWaiting(search, search.requeued);
}

async function runWaiting(search: SearchContext, queue: WaitingChecks[]): Promise<void> {
  for (const { history, checks } of queue) {
    if (!search.isOver()) await search.guard(history, checks);
  }
  queue.length = 0;
}

const unroutedStatuses = [401, 403, 404, 405];

/** Makes the control run that shows which tables every request changes. */
async function observeMiddleware(search: SearchContext, { unrouted }: CallScript): Promise<void> {
  if (unrouted === undefined) return;

  try {
    const observation = await search.sessions.observe([], (trial) => trial.call(unrouted), {
      expectsRefusal: true,
    });
    // A program that serves every path has done its real work.
    if (observation.replies.every(({ status }) => unroutedStatuses.includes(status)))
      search.comparison.usage.learn(observation);
  } catch {
    // No user makes this request, so it is no finding if the program cannot cope with it.
    await search.sessions.close().catch(() => {});
  }
}

/** Makes the control runs that show what a request leaves in Redis besides its work. */
async function observeFirstRead(search: SearchContext, history: readonly ExecutedCall[]): Promise<void> {
  const read = history.find(({ call, reply }) => call.operation.method === 'GET' && isSuccessReply(reply));
  if (read === undefined) return;

  const stage = new Stage(search, history.slice(0, history.indexOf(read)));
  await search.guard(stage.history, () => detectIncidentalKeys(stage, read.call));
}

interface Survey {
  readonly history: ExecutedCall[];
  /** The stage before each step, and the one after the last. */
  readonly stages: Stage[];
}

const successCountOf = (steps: readonly Pick<ExecutedCall, 'reply'>[]): number =>
  steps.filter(({ reply }) => isSuccessReply(reply)).length;

async function surveyUntilSettled(search: SearchContext, script: CallScript): Promise<Survey> {
  const { timing, isSlowToStart } = search.sessions;

  let quietMs = timing.quietMs(false);
  let history = await (isSlowToStart ? replayAtBestPace : replay)(search, script);
  if (isSlowToStart) quietMs = timing.quietMs(false);

  if (await search.sessions.includeExpiringState()) history = await replay(search, script);
  if (search.sessions.run?.usesRedis) await observeFirstRead(search, history);
  let result = await survey(search, script, history);

  // The survey may have found deferred work, which each call must now be given time for. But if that work
  // undoes a call, as a timer that releases a reservation does, the next call must not wait for it.
  if (timing.quietMs(false) > quietMs) {
    await search.sessions.close();
    const patient = await replay(search, script);
    timing.isHurried = successCountOf(patient) < successCountOf(result.history);
    search.coverage.forgetControlRuns();
    result = await survey(search, script, timing.isHurried ? result.history : patient);
  }

  noteDivergences(search, script, result);
  return result;
}

/**
 * Learns of deferred work before the survey. That saves a second survey, and keeps the tables from being
 * restored under instances that are still busy with the last call.
 */
async function replayAtBestPace(search: SearchContext, script: CallScript): Promise<ExecutedCall[]> {
  const { sessions } = search;
  const patient = await replay(search, script, { waitsAfterWrites: true });
  if (successCountOf(patient) >= successCountOf(script.steps)) return patient;

  sessions.timing.isHurried = true;
  const hurried = await replay(search, script);
  await sessions.close();

  sessions.timing.isHurried = successCountOf(patient) < successCountOf(hurried);
  return sessions.timing.isHurried ? hurried : patient;
}

/** Makes the calls in their order, with no trial between them. */
async function replay(
  search: SearchContext,
  script: CallScript,
  { waitsAfterWrites = false } = {},
): Promise<ExecutedCall[]> {
  const history: ExecutedCall[] = [];

  await search.guard(history, async () => {
    for (const index of script.steps.keys()) {
      const stage = new Stage(search, history);
      const call = script.callAt(
        index,
        history.map(({ reply }) => reply),
        await stage.inspect(),
      );
      if (call === undefined) return;

      const isCareful = waitsAfterWrites && call.operation.method !== 'GET';
      history.push(await search.sessions.advance(history, call, { isCareful }));
    }
  });
  return history;
}

/** Makes the control runs of each write and, unless trials are costly, of the reads and of all rivals. */
async function survey(search: SearchContext, script: CallScript, history: ExecutedCall[]): Promise<Survey> {
  const stages: Stage[] = [];
  // One read shows what any request writes in passing.
  const sampleRead = history.findLast(({ call }) => call.operation.method === 'GET');

  for (let index = 0; index <= history.length && !search.isOver(); index++) {
    const stage = new Stage(search, history.slice(0, index));
    const step = history[index];
    stages.push(stage);

    await search.guard(stage.history, async () => {
      const state = await stage.inspect();
      if (
        step &&
        isSuccessReply(step.reply) &&
        search.coverage.isDue(`alone late ${step.call.operation.name}`, 1)
      )
        await detectDeadline(stage, step.call);

      const replies = stage.history.map(({ reply }) => reply);
      const rivals = rivalsOf(script, index).flatMap(
        (rival): SimulatedCall | [] => script.callAt(rival, replies, state) ?? [],
      );
      const calls = distinctCalls([...(step ? [step.call] : []), ...rivals, ...state.timers]);
      const isUrgent = (call: SimulatedCall): boolean =>
        call === step?.call && (call.operation.method !== 'GET' || step === sampleRead);
      const first = stage.isBroadFirst ? calls.filter(isUrgent) : calls;
      stage.waitingRivals.push(...calls.filter((call) => !first.includes(call)));
      if (step && !first.includes(step.call)) search.coverage.noteReply(step.call, step.reply);
      await addCandidates(stage, first);
    });
  }
  return { history, stages };
}

/**
 * The indexes of the nearest writes. A write also meets the nearest call of each further operation that
 * writes, and the nearest reads, which may fill a cache.
 */
function rivalsOf({ steps }: CallScript, index: number): number[] {
  const isRead = (step: number): boolean => steps[step]?.operation.method === 'GET';
  const nearest = (all: readonly number[]): number[] => [
    ...all.filter((step) => step > index).slice(0, limits.rivalsMax),
    ...all.filter((step) => step < index).slice(-limits.rivalsMax),
  ];

  const all = [...steps.keys()];
  const writes = all.filter((step) => !isRead(step));
  if (isRead(index)) return nearest(writes);

  const byDistance = writes.toSorted((a, b) => Math.abs(a - index) - Math.abs(b - index));
  const ofEachOperation = [
    ...Map.groupBy(byDistance, (step) => steps[step]?.operation.name).values(),
  ].flatMap((group) => group.slice(0, 1));
  return [
    ...nearest(writes),
    ...ofEachOperation.slice(0, limits.rivalOperationsMax),
    ...nearest(all.filter(isRead)),
  ];
}

function noteDivergences(
  { coverage }: SearchContext,
  script: CallScript,
  { history, stages }: Survey,
): void {
  for (const [index, recorded] of script.steps.entries()) {
    const { name, method, isPreparation } = recorded.operation;
    const step = history[index];
    if (isPreparation || step?.reply.reason === unsimulatedReply.reason) continue;
    if (step === undefined) {
      coverage.noteUntested(
        name,
        `${name} was not replayed, because a process had ended.`,
        'Fix that exception.',
      );
      continue;
    }

    const candidate = stages[index]?.candidates.find(({ call }) => call === step.call);
    const isIdleWrite = method !== 'GET' && candidate?.isWriter === false;
    if (!wasRefusedInReplay(recorded.reply, step.reply, isIdleWrite)) continue;

    const reply = describeReply(step.reply);
    const cause = `Call ${index + 1}, ${name}, did not fare as recorded: it ended in ${reply}.`;
    const remedy = isThrottledReply(step.reply)
      ? "Raise the rate limit in the scenario's env."
      : "Record from an empty database, or create what it needs in the scenario's setup.";
    coverage.noteUntested(name, cause, remedy);
  }
}
