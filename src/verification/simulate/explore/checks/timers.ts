// Checks of a timer's run. A run may be skipped or cut short, so each result is taken after a later run.

import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../../calls/call.ts';
import { limits } from '../limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation.ts';
import type { AllowedTrialResults } from '../violation.ts';
import { callDisplayName, describeFaultLocation, differingTables, type ExplorationCheck } from './check.ts';
import { repeatedRequestViolation } from './external-requests.ts';
import { disturbanceOf } from './faults.ts';

/** Checks that the runs of the next two days finish the work of a run that has crashed, and do it once. */
export const timerRecoveryCheck = (timer: SimulatedCall, point: VisitedFaultPoint): ExplorationCheck =>
  async function* (state) {
    const { comparison } = state;
    const once = await state.serial(timer);
    const found = await state.observe(async (trial) => {
      trial.plan(
        point,
        disturbanceOf(trial, { call: timer, point, fault: 'crash', mayBeUnavoidable: false }),
      );
      await trial.call(timer);
      await trial.wait(limits.reclaimMs);
    });
    if (found.struck === undefined) return;

    const finished = await state.serial(timer, limits.reclaimMs);
    const allowed: AllowedTrialResults[number][] = [['running it once', finished]];
    const differs = (): boolean => differingTables(comparison, found, allowed, 'work', 'rows').length > 0;
    if (differs()) allowed.push(['running it later', await state.serial(limits.reclaimMs)]);

    const cause = `${callDisplayName(timer)} crashed ${describeFaultLocation(found)}`;
    const violation = { subject: timer.operation.name, title: cause, calls: [timer], found, allowed };
    if (differs()) {
      const sizeOf = ({ added }: TrialObservation, table: string): number => added[table]?.length ?? 0;
      yield {
        ...violation,
        check: 'crash',
        title: `${cause}, and no later run put that right`,
        disturbance: 'attempt',
        separateRequests: ['extra', 'missing'],
        growingTables: Object.keys(finished.added).filter(
          (table) => !(table in finished.removed) && sizeOf(finished, table) > sizeOf(once, table),
        ),
      };
    }
    yield repeatedRequestViolation(comparison, violation, allowed, false);
  };

/** Checks that a call does not act on what it read before a timer ran, and that the timer spares its rows. */
export const timerDuringCallCheck =
  (call: SimulatedCall, timer: SimulatedCall, point: VisitedFaultPoint): ExplorationCheck =>
  async (state) => {
    const { name } = call.operation;
    const found = await state.observe(async (trial) => {
      trial.plan(point, async (process, { label }) => {
        trial.tell(process, `holds ${name} ${label}`);
        await trial.send(timer, 0);
        trial.tell(process, `lets ${name} go on`);
      });
      await trial.call(call, 1);
      await trial.call(timer);
    });
    if (found.struck === undefined || found.replies.some(isReplyOutcomeUnknown)) return undefined;

    const allowed: AllowedTrialResults[number][] = [
      ['the call, then the timer', await state.serial(call, timer, timer)],
      ['the timer, then the call', await state.serial(timer, call, timer)],
    ];
    const differs = (): boolean =>
      differingTables(state.comparison, found, allowed, 'work', 'rows').length > 0;
    if (!found.replies.every(isSuccessReply))
      allowed.push(['only the timer', await state.serial(timer, timer)]);
    if (differs()) allowed.push(['skipping one run', await state.serial(call, timer)]);
    if (!differs()) return undefined;

    const place = describeFaultLocation(found);
    return {
      check: 'race',
      subject: name,
      heldAt: point.tables,
      disturbance: 'attempt',
      title: `${callDisplayName(timer)} ran while ${callDisplayName(call)} was held ${place}`,
      calls: [call, timer, timer],
      found,
      allowed,
    };
  };
