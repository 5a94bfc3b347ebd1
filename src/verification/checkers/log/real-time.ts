import { isAppendObservation, type LogEntryObservation } from './observations.ts';
import { type LogViolation, logViolation } from './violation.ts';

/**
 * Checks that entry numbers follow real time: no entry may provably have been appended after a
 * higher-numbered entry existed. It takes one pass, tracking the latest entry so far. `observations` are
 * sorted by number, and entries below `firstNumber` existed before the first operation.
 */
export function findRealTimeOrderViolation(
  observations: readonly LogEntryObservation[],
  firstNumber: number,
): LogViolation | undefined {
  let latest: LogEntryObservation | undefined;
  let next = 0;
  for (const observation of observations) {
    if (observation.number < firstNumber && observation.notBeforeMs > Number.NEGATIVE_INFINITY) {
      return early(observation, firstNumber);
    }

    // All observations of one number are taken into account before any of them is checked.
    while (observations[next]?.number === observation.number) {
      const each = observations[next] as LogEntryObservation;
      if (latest === undefined || each.notBeforeMs > latest.notBeforeMs) latest = each;
      next++;
    }

    if (latest !== undefined && latest.notBeforeMs > observation.notAfterMs)
      return late(latest, observation);
  }
  return undefined;
}

function late(observation: LogEntryObservation, known: LogEntryObservation): LogViolation {
  const when = `by a call that began after ${known.number} was there`;
  const sentence = isAppendObservation(observation)
    ? `Number ${observation.number} was got ${when}.`
    : `Nothing was found at ${observation.number} ${when}.`;
  return logViolation(kindOf(observation), sentence, [known.operation, observation.operation]);
}

function early(observation: LogEntryObservation, firstNumber: number): LogViolation {
  const what = isAppendObservation(observation) ? 'was given again' : 'was not found';
  const { number } = observation;
  const sentence = `Number ${number} ${what}: the log had ${firstNumber} entries at the beginning.`;
  return logViolation(kindOf(observation), sentence, [observation.operation]);
}

function kindOf(observation: LogEntryObservation): 'reordered' | 'stale-read' {
  return isAppendObservation(observation) ? 'reordered' : 'stale-read';
}
