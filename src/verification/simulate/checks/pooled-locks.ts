// A session's advisory lock belongs to its connection. An idle pool hands out the same connection again and
// again, so an unlock that is sent through the pool goes astray only when the pool is busy.

import { limits } from '../observation/limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation/observation.ts';
import type { ExplorationTrial } from '../observation/trial.ts';
import type { SimulatedCall } from '../run/call.ts';
import { type ExplorationCheck, holding } from './check.ts';
import { heldLockViolation } from './leftovers.ts';

/** Returns the last point of a call before it unlocks an advisory lock. */
export function pointBeforeUnlockOf({
  points,
  advisoryLocks,
}: TrialObservation): VisitedFaultPoint | undefined {
  if (!advisoryLocks.taken.some(({ isUnlocked }) => isUnlocked)) return undefined;
  return points.findLast(({ phase, isUnderAdvisoryLock }) => phase === 'after' && isUnderAdvisoryLock);
}

/**
 * When the held call goes on. A pool that queues, like that of `pg`, gives the lock's connection away while
 * the crowd waits. One that pipelines, like that of postgres.js, avoids it once the others are idle again.
 */
export const unlockMoments = ['during the crowd', 'after the crowd'] as const;
type UnlockMoment = (typeof unlockMoments)[number];

/**
 * Makes a pool hand out any connection but the one with the lock. All statements wait until the crowd has
 * filled the pool. Those on the connection with the lock wait longer.
 */
async function fillPool(
  trial: ExplorationTrial,
  crowd: SimulatedCall,
  moment: UnlockMoment,
): Promise<void> {
  const { world } = trial.run;
  const othersResume = trial.sleep(2 * limits.blockedMs);
  const holderResumes = trial.sleep(4 * limits.blockedMs).then(() => {
    world.beforeStatement = undefined;
  });
  let areOthersWaiting = true;
  void othersResume.then(() => {
    areOthersWaiting = false;
  });

  world.beforeStatement = ({ advisoryLocks }) => {
    if (areOthersWaiting) return othersResume;
    return advisoryLocks.length > 0 ? holderResumes : undefined;
  };
  for (let count = 0; count < limits.poolBurst; count++) void trial.send(crowd, 0);

  if (moment === 'after the crowd') await othersResume;
  await trial.sleep(limits.blockedMs);
}

/** Checks that a call releases its advisory lock while copies of `crowd` use every connection of its pool. */
export const unlockInBusyPoolCheck =
  (
    call: SimulatedCall,
    point: VisitedFaultPoint,
    crowd: SimulatedCall,
    moment: UnlockMoment,
  ): ExplorationCheck =>
  async (state) => {
    const alone = await state.serial(call);
    const others = `${limits.poolBurst} calls of \`${crowd.operation.name}\``;

    const found = await state.with({ ...state.mode, expectsRefusal: true }).observe((trial) => {
      trial.needsRestart = true;
      trial.plan(point, async (process, { label }) => {
        trial.tell(process, `holds ${call.operation.name} ${label}`);
        await fillPool(trial, crowd, moment);
        trial.tell(process, `lets ${call.operation.name} go on`);
      });
      return trial.call(call);
    });

    // A call that hangs has not come to its unlock.
    if (found.struck === undefined || found.replies.some(({ status }) => status === 0)) return undefined;

    // The report shows one call of the crowd.
    const calls = [call, crowd];
    const shown = { ...found, calls, replies: found.replies.slice(0, calls.length) };
    const interference = holding(call, [others]);
    return heldLockViolation(
      { subject: call.operation.name, interference, calls, found: shown, baselines: {} },
      [alone],
    );
  };
