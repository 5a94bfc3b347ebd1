import type { SimulatedCall } from '../../calls/call.ts';
import { differencesBetween } from '../judgement/differences.ts';
import { limits } from '../limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation.ts';
import { callDisplayName, describeFaultLocation, type ExplorationCheck } from './check.ts';
import { disturbanceOf } from './faults.ts';

/**
 * Checks that a crash in an application's timer leaves no row in an intermediate state, such as `processing`,
 * that later runs of the timers never take up. Nothing else is judged, because a run may be skipped.
 */
export const abandonedClaimCheck =
  (timer: SimulatedCall, point: VisitedFaultPoint): ExplorationCheck =>
  async (state) => {
    const { comparison } = state;
    const waitsMs = [limits.reclaimMs, limits.reclaimMs];
    const crash = (delaysMs: readonly number[]): Promise<TrialObservation> =>
      state.observe(async (trial) => {
        trial.plan(
          point,
          disturbanceOf(trial, { call: timer, point, fault: 'crash', mayBeUnavoidable: false }),
        );
        await trial.call(timer);
        for (const delayMs of delaysMs) await trial.wait(delayMs);
      });
    const statesOnlyIn = (one: TrialObservation, other: TrialObservation): string[] =>
      differencesBetween(comparison.rows(one), comparison.rows(other)).flatMap((difference) => {
        if (difference.kind !== 'value' || difference.row.sign !== '+') return [];

        const { row, column, found } = difference;
        const isState = found.startsWith('"') || found === 'true';
        return isState ? `${row.table} ${column} ${found}` : [];
      });

    const claims = statesOnlyIn(await crash([]), await state.serial(timer));
    if (claims.length === 0) return undefined;

    const found = await crash(waitsMs);
    const finished = await state.serial(timer, ...waitsMs);
    // A row that the timer has added itself only records its run.
    const isStuck = statesOnlyIn(found, finished).some(
      (claim) =>
        claims.includes(claim) && Object.keys(found.removed).some((table) => claim.startsWith(`${table} `)),
    );
    if (!isStuck) return undefined;

    const cause = `${callDisplayName(timer)} crashed ${describeFaultLocation(found)}`;
    return {
      check: 'crash',
      subject: timer.operation.name,
      title: `${cause}, and no later run finished its work`,
      calls: [timer],
      found,
      allowed: [['running it once', finished]],
    };
  };
