import { nameEndsWith, nameHas, nameIs } from '../../names.ts';
import { bareTableName } from '../../points.ts';
import type { ObservedSideEffect } from '../comparison.ts';
import type { ResultDifference } from './differences.ts';
import type { TableUsage } from './table-usage.ts';

/**
 * What happened to the calls. An `attempt` was interrupted or refused, a `delivery` was repeated, and in an
 * `overlap` all calls ran to their end, so that a counter has no excuse for being wrong.
 */
export type Disturbance = 'attempt' | 'delivery' | 'overlap';

/** A counter of attempts is off by no more than this. */
const attemptsMax = 2;
/** In the small tables of an exploration, a number up to this may be the id of a row. */
const referenceMax = 9;

/** Whether a rule below may apply to a table or a column. The checks compare everything else first. */
export function mayBeNoise(usage: TableUsage, table: string, column?: string): boolean {
  if (column !== undefined) {
    const isNamed = nameHas(column, 'attempt', 'traffic', 'presence');
    return isNamed || usage.isChangedInPassing(table, column) || countsRequests(usage, table, column);
  }

  const isNamedLog = usage.isAppendOnly(table) && nameHas(bareTableName(table), 'log');
  return (
    isNamedLog ||
    isUsedLikeLog(usage, table) ||
    usage.holdsSessions(table) ||
    usage.isAfterthought(table) ||
    (nameHas(bareTableName(table), 'attempt', 'traffic') && usage.isChangedInPassing(table))
  );
}

/** Returns the evidence that a difference is noise, or undefined if there is none. */
export function noiseEvidenceFor(
  usage: TableUsage,
  difference: ResultDifference,
  disturbance: Disturbance,
): string | undefined {
  const { table, sign } = difference.row;
  if (sign === '>') {
    const isTracking = nameHas(`${table} ${difference.row.columns.get('request')}`, 'tracking');
    return isTracking && !usage.has(table, 'followed by a commit')
      ? 'it gets tracking requests that no write waits for'
      : undefined;
  }
  if (usage.isRequestLog(table)) return 'it records each request, and no write depends on it';

  if (disturbance === 'delivery' && isDeliveryRecord(usage, difference))
    return 'it records each delivery, while the other tables change once';

  // A further row after two overlapping calls shows that some work was done twice.
  const isDuplicate = disturbance === 'overlap' && difference.kind === 'extra';
  const asLog =
    usage.isAppendOnly(table) && !isDuplicate ? logEvidenceFor(usage, difference.row) : undefined;
  if (asLog !== undefined) return asLog;
  if (isLastRequestMark(usage, difference)) return 'every request overwrites it, so the last one wins';
  if (isBlindTally(usage, difference)) return 'it counts how requests went, and no write depends on it';
  if (disturbance === 'overlap') return undefined;

  return difference.kind === 'value'
    ? valueEvidenceFor(usage, difference)
    : rowEvidenceFor(usage, difference);
}

/**
 * Whether a counter is raised without being read, as one of cache misses is. It cannot lose an update, so it
 * differs only because the calls took other paths.
 */
function isBlindTally(usage: TableUsage, difference: ResultDifference): boolean {
  const { table, columns } = difference.row;
  if (usage.has(table, 'read by a writer')) return false;

  const isOnlyForReads =
    usage.has(table, 'changed by a read') && !usage.has(table, 'changed as part of the work');
  const isCounter = (column: string): boolean => isOnlyForReads || countsRequests(usage, table, column);
  if (difference.kind !== 'value')
    return [...columns].some(([column, value]) => value === '1' && isCounter(column));

  const isCount = Math.abs(Number(difference.found) - Number(difference.expected)) <= attemptsMax;
  return isCounter(difference.column) && (isCount || table.startsWith('redis.'));
}

/** Whether a value is one like the last address of a user. A number is not, because it may be a sum. */
function isLastRequestMark(usage: TableUsage, difference: ResultDifference): boolean {
  if (difference.kind !== 'value' || Number.isFinite(Number(difference.expected))) return false;

  const { row, column } = difference;
  return (
    (usage.isChangedByEveryCall(row.table) ||
      usage.isBestEffort(row.table, column) ||
      !usage.has(row.table, 'read by a writer') ||
      usage.holdsSessions(row.table)) &&
    usage.has(row.table, 'changed by a read') &&
    usage.isChangedInPassing(row.table, column) &&
    usage.columns.isShared(row.table, column)
  );
}

/** Whether calls only note in a table what they did. Rows that something must still process are no log. */
function isUsedLikeLog(usage: TableUsage, table: string): boolean {
  const mayBeQueue = usage.has(table, 'polled') || nameHas(bareTableName(table), 'queue', 'message');
  if (mayBeQueue || !usage.isAppendOnly(table)) return false;
  if (usage.isBestEffort(table)) return true;

  const isCommon =
    usage.has(table, 'appended to by several operations') || usage.isAppendedToAtSignIn(table);
  const isContent = usage.has(table, 'read') && usage.has(table, 'holds the only copy of an input');
  return (
    usage.has(table, 'names what a call did') ||
    (isCommon && !isContent && usage.has(table, 'holds a time'))
  );
}

/** Whether a column rises by one with each request, apart from the work that the request is for. */
function countsRequests(usage: TableUsage, table: string, column: string): boolean {
  const { columns } = usage;
  if (!columns.isTally(table, column) || nameHas(column, 'quantity')) return false;

  const isUnused = !usage.has(table, 'read by a writer');
  const isCommon = columns.isShared(table, column) || columns.isChangedInPassing(table, column);
  return (
    usage.holdsSessions(table) ||
    (columns.isShared(table, column) && usage.isChangedInPassing(table, column)) ||
    usage.isChangedOnlyAtSignIn(table, column) ||
    (isCommon && (isUnused || usage.isBestEffort(table, column) || usage.isChangedByEveryCall(table))) ||
    // No transaction can include a counter in Redis.
    (isUnused && (usage.isBestEffort(table, column) || table.startsWith('redis.')))
  );
}

/** Whether a time says when something last happened. One that is set once, such as `paid_at`, is state. */
function isRefreshedTime(usage: TableUsage, table: string, column: string): boolean {
  return (
    usage.isChangedInPassing(table, column) ||
    usage.columns.isOverwritten(table, column) ||
    usage.isBestEffort(table, column) ||
    nameHas(column, 'presence')
  );
}

/** A handler may read its record of deliveries, to recognize a duplicate. */
function isDeliveryRecord(usage: TableUsage, { kind, row: { table, columns } }: ResultDifference): boolean {
  const name = bareTableName(table);
  const mayBeLedger =
    [...columns.keys()].some((column) => nameHas(column, 'quantity')) && !nameHas(name, 'webhook');
  return kind === 'extra' && !usage.has(table, 'rewritten') && nameHas(name, 'deliveryLog') && !mayBeLedger;
}

function logEvidenceFor(usage: TableUsage, row: ObservedSideEffect): string | undefined {
  const { table } = row;
  const name = bareTableName(table);
  const mayBeLedger =
    usage.has(table, 'read') || [...row.columns.keys()].some((column) => nameHas(column, 'quantity'));
  if (usage.isAfterthought(table) && (!mayBeLedger || nameHas(name, 'log')))
    return 'its rows are added after the response, and no write depends on them';

  const awaitsWork = [...row.columns.values()].some((value) => nameIs(value, 'pending'));
  const isLog = nameHas(name, 'log') || (isUsedLikeLog(usage, table) && !awaitsWork);
  return isLog && isDescriptive(usage, row)
    ? 'its rows describe what happened, hold no amount, and no write depends on them'
    : undefined;
}

/** Whether a row says something about something: it has a text or a time, and no amount. */
function isDescriptive(usage: TableUsage, { table, columns }: ObservedSideEffect): boolean {
  const cells = [...columns].filter(([name]) => !nameEndsWith(name, 'identifier'));
  const hasAmount = cells.some(([name, value]) => {
    const number = Number(value);
    const isSmall = Number.isInteger(number) && number >= 0 && number <= referenceMax;
    const mayBeReference = isSmall || usage.columns.isReference(table, name);
    return Number.isFinite(number) && (!mayBeReference || nameHas(name, 'quantity'));
  });
  const hasText = cells.some(([, value]) => value.includes('"') || isTime(value));
  return columns.size > 1 && hasText && !hasAmount;
}

const isTime = (value: string): boolean => value.startsWith('<');
const isFutureTime = (value: string): boolean => isTime(value) && value !== '<now>';

function valueEvidenceFor(
  usage: TableUsage,
  { row: { table }, column, found, expected }: Extract<ResultDifference, { kind: 'value' }>,
): string | undefined {
  const excess = Number(found) - Number(expected);
  const isCount = Number.isInteger(excess) && Math.abs(excess) <= attemptsMax;
  const isUnused = !usage.has(table, 'read by a writer');
  const name = `${bareTableName(table)} ${column}`;
  const isTraffic =
    nameHas(name, 'traffic') || (usage.isBestEffort(table, column) && nameHas(name, 'statistics'));
  const isStamp = usage.columns.holdsTime(table, column) && ![found, expected].some(isFutureTime);

  if (isCount && usage.isChangedInPassing(table, column) && (isUnused || isTraffic))
    return 'it also counts reads or refused calls';

  const isAside =
    isUnused ||
    usage.isBestEffort(table, column) ||
    usage.has(table, 'changed when a credential is issued');
  if (isCount && (countsRequests(usage, table, column) || (isTraffic && isAside)))
    return 'it counts requests, and is off by the interrupted one';

  // A count that is too low would let a user try more often, so it has no such excuse.
  if (isCount && excess > 0 && usage.columns.countsRefusals(table, column))
    return 'it counts refused calls, and has counted one more';

  const isSessionTime = usage.holdsSessions(table) && [found, expected].every(isTime);
  if (isSessionTime || (isStamp && isRefreshedTime(usage, table, column)))
    return 'it is a time that requests set in passing';

  const recordsAttempt =
    (isCount && excess > 0) || (expected === 'null' && !Number.isFinite(Number(found)));
  return recordsAttempt && nameHas(column, 'attempt') ? 'it has recorded one more attempt' : undefined;
}

function rowEvidenceFor(usage: TableUsage, { kind, row }: ResultDifference): string | undefined {
  const { table, sign, columns } = row;
  const name = bareTableName(table);
  if (sign !== '+') return undefined;

  const isFailureRecord = usage.isAppendOnly(table) && !usage.has(table, 'written without a fault');
  const hasAmount = [...columns.keys()].some((column) => nameHas(column, 'quantity'));
  if (kind === 'extra' && isFailureRecord && !hasAmount)
    return 'only failures add to it, and no write depends on it';

  const isNamedSession =
    usage.has(table, 'changed when a credential is issued') && nameEndsWith(name, 'session');
  if (isNamedSession || usage.holdsSessions(table))
    return 'it holds sessions, and a user can sign in again';

  const isAside = usage.isChangedInPassing(table) || usage.isBestEffort(table);
  const counters = [...columns.keys()].filter(
    (column) => columns.get(column) === '1' && !nameEndsWith(column, 'identifier'),
  );
  const isTraffic = nameHas(name, 'traffic') || (isAside && nameHas(name, 'statistics'));
  const startsCounter = counters.some((column) => isTraffic || usage.isChangedInPassing(table, column));
  const isUnusedCounter =
    startsCounter && usage.has(table, 'rewritten') && !usage.has(table, 'read by a writer');
  if (isUnusedCounter || counters.some((column) => countsRequests(usage, table, column)))
    return 'it counts requests, and is off by the interrupted one';

  const isLastSeenRow = [...columns].some(
    ([column, value]) => isTime(value) && usage.isChangedInPassing(table, column),
  );
  if (
    isLastSeenRow &&
    !usage.has(table, 'read by a writer') &&
    !usage.has(table, 'holds the only copy of an input')
  )
    return 'it holds a time that requests set in passing';

  const countsRefusals = isAside || usage.has(table, 'changed by a refusal');
  return kind === 'extra' && countsRefusals && nameHas(name, 'attempt', 'traffic')
    ? 'it has recorded one more attempt'
    : undefined;
}
