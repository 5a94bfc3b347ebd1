// Recognizes what a held call had relied on, which decides the remedy for a race.

import { stripSqlLiteralsAndComments } from '../../../storage/database/engines/index.ts';
import type { RacePattern } from '../findings/finding.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation/observation.ts';
import type { CheckViolation } from '../observation/violation.ts';
import {
  bareTableName,
  isPlatformTable,
  isRedisPoint,
  tablesChangedAt,
  tablesUsedAt,
} from '../primitives/points.ts';

const rowLock = /\bfor (no key update|update|key share|share)\b/;

/** Returns undefined if the trial does not show which pattern it is. */
export function racePatternOf(violation: CheckViolation, isHarmInRedis: boolean): RacePattern | undefined {
  if (violation.check !== 'race') return undefined;
  if (violation.kind === 'missing-expiry') return 'redis-read';

  const { found } = violation;
  const reads = staleReadsOf(violation).filter((read) => isRedisPoint(read) || !isHarmInRedis);
  const isOneStore = new Set(reads.map(isRedisPoint)).size === 1;
  const read = reads.find((each) => each === found.struck) ?? (isOneStore ? reads.at(-1) : undefined);
  if (read === undefined)
    return violation.kind === 'work-ignored-call' && !isHarmInRedis ? 'unconditional-write' : undefined;
  if (isRedisPoint(read)) return 'redis-read';

  const undisturbed = violation.kind === 'raced-calls' ? violation.race.serial.heldAlone : found;
  if (onlyInsertsInto(undisturbed, contendedTablesAt(read, violation))) return 'check-before-insert';
  return rowLock.test(stripSqlLiteralsAndComments(read.detail ?? '')) ? undefined : 'unlocked-read';
}

/** The reads before the hold that the other work has outdated, and that a write to the same store follows. */
function staleReadsOf(violation: CheckViolation): VisitedFaultPoint[] {
  const { points, struck } = violation.found;
  if (struck === undefined) return [];

  // The point after an uncommitted write is not among `points`.
  const heldIndex = struck.isUncommitted
    ? points.findLastIndex(({ callCount, isDuringHold }) => callCount <= struck.callCount && !isDuringHold)
    : points.indexOf(struck);
  const laterWrites = points
    .slice(heldIndex + 1)
    .filter(({ kind, isDuringHold }) => kind === 'commit' && !isDuringHold);

  return points
    .slice(0, heldIndex + 1)
    .filter((point) => point.kind === 'read' && contendedTablesAt(point, violation).length > 0)
    .filter((read) =>
      laterWrites.some((write) => (isRedisPoint(read) ? write.key === read.key : !isRedisPoint(write))),
    );
}

/** The tables of a read that the other work changes. */
function contendedTablesAt(read: VisitedFaultPoint, violation: CheckViolation): string[] {
  const duringHold = violation.found.points.filter(({ isDuringHold }) => isDuringHold);
  // The other call may have waited for a lock until the hold had ended.
  const alone = violation.kind === 'raced-calls' ? violation.race.serial.otherAlone.points : [];
  const changed = [...duringHold, ...alone].flatMap(tablesChangedAt);
  const isContended = (table: string): boolean => changed.includes(table) && !isPlatformTable(table);

  // The database's account sees through views, but includes what the transaction has used earlier.
  const named = read.tables.filter(isContended);
  return named.length > 0 ? named : tablesUsedAt(read).filter(isContended);
}

function onlyInsertsInto({ added, removed }: TrialObservation, tables: readonly string[]): boolean {
  const isAmong = (table: string): boolean => tables.includes(bareTableName(table));
  return Object.keys(added).some(isAmong) && !Object.keys(removed).some(isAmong);
}
