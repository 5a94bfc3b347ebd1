// Checks of a timer's run. A run may be skipped or cut short, so each result is taken after a later run.

import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../../calls/call.ts';
import type { ComparisonScope } from '../comparison.ts';
import { limits } from '../limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation.ts';
import type { AllowedTrialResults, CheckViolation } from '../violation.ts';
import { callDisplayName, describeFaultLocation, differingTables, type ExplorationCheck } from './check.ts';
import { lostRequestsOf, repeatedRequestViolation } from './external-requests.ts';
import {
  type CallInterruptionFault,
  describeInterruption,
  disturbanceOf,
  isOutsideFault,
} from './faults.ts';
import { misjudgedOutcome } from './outside-failures.ts';

/** Checks that the runs of the next two days finish the work of an interrupted run, and do it once. */
export const timerRecoveryCheck = (interruption: CallInterruptionFault): ExplorationCheck =>
  async function* (state) {
    const { comparison } = state;
    const { call: timer, point, fault, unstoredRequests } = interruption;
    const waitMs = limits.reclaimMs;

    const firstRun = await state.serial(timer);
    const found = await state.observe(async (trial) => {
      trial.plan(point, disturbanceOf(trial, interruption));
      await trial.call(timer);
      await trial.wait(waitMs);
    });
    if (found.struck === undefined) return;

    const once = await state.serial(timer, waitMs);
    const allowed: AllowedTrialResults[number][] = [['running it once', once]];
    const title = describeInterruption(interruption, found);
    const violation = {
      subject: timer.operation.name,
      title,
      calls: [timer],
      found,
      allowed,
      unstoredRequests,
    };

    if (isOutsideFault(fault)) {
      yield await misjudgedOutcome(state, { ...interruption, waitMs, once, violation });
      yield repeatedRequestViolation(comparison, violation, allowed, false);
      return;
    }

    const differsIn = (scope: ComparisonScope): boolean =>
      differingTables(comparison, found, allowed, scope, 'rows').length > 0;
    if (differsIn('work')) allowed.push(['running it later', await state.serial(waitMs)]);

    const crash: CheckViolation = {
      ...violation,
      check: 'crash',
      title: `${title}, and no later run put that right`,
      disturbance: 'attempt',
      growingTables: growingTablesOf(firstRun, once),
    };
    const inRows: CheckViolation = { ...crash, separateRequests: ['extra', 'missing'] };
    if (differsIn('core')) yield inRows;
    yield repeatedRequestViolation(comparison, violation, allowed, false);

    const lostRequests = lostRequestsOf(comparison, found, firstRun);
    const isDueLater = state.history.some(({ call }) => call.operation.movesClock);
    if (lostRequests.length > 0)
      yield { ...crash, hosts: lostRequests.map(({ host }) => host), lostRequests, isDueLater };

    if (differsIn('work')) yield inRows;
  };

function growingTablesOf(firstRun: TrialObservation, allRuns: TrialObservation): string[] {
  const sizeOf = ({ added }: TrialObservation, table: string): number => added[table]?.length ?? 0;

  return Object.keys(allRuns.added).filter(
    (table) => !(table in allRuns.removed) && sizeOf(allRuns, table) > sizeOf(firstRun, table),
  );
}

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
