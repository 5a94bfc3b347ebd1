import { type HttpOperationWithSchema, isSuccessReply, type SimulatedCall } from '../../calls/call.ts';
import { stringifyLeniently } from '../../calls/values.ts';
import { isWebhook, webhookEventIdPattern } from '../../calls/webhooks.ts';
import { formatSideEffectLine, type ObservedSideEffect } from '../comparison.ts';
import { multisetDifference } from '../observation.ts';
import { callDisplayName, differingTables, type ExplorationCheck } from './check.ts';
import { idempotencyCheck } from './undisturbed.ts';

/**
 * Matches the id field of the entity that an event is about, such as a payment. That id identifies an event
 * that has no id of its own.
 */
const subjectIdField = /^(message|transaction|payment|charge)_?id$/i;
const orderField =
  /^((event_?)?(created|updated|occurred|sent|time(stamp)?)(_?at)?(_?ms)?|seq(uence)?(_?number)?|version)$/i;
const logTable =
  /log|event|deliver|audit|history|inbox|hook|callback|notification|receipt|request|attempt|outbox/i;
const minuteMs = 60_000;

/**
 * Returns the request body. For a program that does not use Holdfast, the body is in the input's `body`
 * field.
 */
const bodyOf = ({ input }: SimulatedCall): Record<string, unknown> => Object(Object(input).body ?? input);

function withBody(call: SimulatedCall, fields: Record<string, unknown>): SimulatedCall {
  const body = { ...bodyOf(call), ...fields };
  return { ...call, input: Object(call.input).body ? { ...Object(call.input), body } : body };
}

function idFieldOf(call: SimulatedCall, pattern: RegExp): string | undefined {
  const { path = '' } = call.operation as Partial<HttpOperationWithSchema>;
  return Object.keys(bodyOf(call)).find((field) => pattern.test(field) && !path.includes(`:${field}`));
}

/** Whether a call delivers a provider's event, as opposed to managing a user's own webhooks. */
export function isWebhookDeliveryCall(call: SimulatedCall): boolean {
  const hasId = [webhookEventIdPattern, subjectIdField].some(
    (pattern) => idFieldOf(call, pattern) !== undefined,
  );
  const isSignedIn = call.caller?.token !== undefined || call.caller?.user !== undefined;
  return isWebhook(call.operation) && hasId && !isSignedIn;
}

/**
 * Providers deliver events at least once, so this checks that a repeated delivery does not change the tables
 * again. It may add a row to a delivery log.
 */
export const webhookDuplicateCheck =
  (call: SimulatedCall): ExplorationCheck =>
  async (state) => {
    const violation = await idempotencyCheck(call)(state);
    if (violation === undefined) return undefined;

    const { found, allowed } = violation;
    const tables = differingTables(state.comparison, found, allowed, { ignoresCounters: true }, 'rows');
    const isLog = (table: string): boolean =>
      !(table in found.removed) && logTable.test(table.replace(/^[^.]*\./, ''));
    return tables.every(isLog) ? undefined : violation;
  };

/** Returns a later time or sequence number of the same form. */
function laterThan(value: unknown): unknown {
  if (typeof value === 'number') return value + 1;
  const timeMs = /^\d{4}-.*T/.test(String(value)) ? Date.parse(String(value)) : Number.NaN;
  return Number.isNaN(timeMs) ? undefined : new Date(timeMs + minuteMs).toISOString();
}

/**
 * Returns a copy of the call whose event is newer than that of `older`, or undefined if the events carry no
 * order.
 */
function asNewer(call: SimulatedCall, older: SimulatedCall): SimulatedCall | undefined {
  const body = bodyOf(older);
  const idField = idFieldOf(older, webhookEventIdPattern) ?? '';
  const fields = Object.keys(body).filter((field) => orderField.test(field) && laterThan(body[field]));
  if (fields.length === 0) return undefined;

  const id = String(body[idField]);
  const hasSameId = bodyOf(call)[idField] === id;
  return withBody(call, {
    ...Object.fromEntries(fields.map((field) => [field, laterThan(body[field])])),
    ...(hasSameId && { [idField]: `${id.slice(0, -1)}${id.endsWith('0') ? 1 : 0}` }),
  });
}

/**
 * Providers deliver events in any order. If events carry a time or a sequence number, this checks that an
 * older event that arrives late does not revert a row.
 */
export const webhookOrderCheck =
  (older: SimulatedCall, other: SimulatedCall): ExplorationCheck =>
  async (state) => {
    const { comparison } = state;
    const newer = asNewer(other, older);
    if (newer === undefined) return undefined;

    const inOrder = await state.serial(older, newer);
    const found = await state.serial(newer, older);
    if (![...inOrder.replies, ...found.replies].every(isSuccessReply)) return undefined;

    // Returns the rows that the calls updated. Order matters only where the older event overwrites everything
    // that the newer event wrote to a row.
    const overwrittenOf = async (...calls: SimulatedCall[]): Promise<ObservedSideEffect[]> => {
      const observation = await state.serial(...calls);
      const rows = comparison.rows(observation, { ignoresCounters: true });
      return rows.filter(({ sign, table }) => sign === '+' && table in observation.removed);
    };
    const isSame = (one: ObservedSideEffect[], two: ObservedSideEffect[]): boolean =>
      stringifyLeniently(one.map(formatSideEffectLine)) ===
      stringifyLeniently(two.map(formatSideEffectLine));
    const late = await overwrittenOf(newer, older);
    const expected = await overwrittenOf(older, newer);
    const isSetBack =
      isSame(late, await overwrittenOf(older)) &&
      isSame(expected, await overwrittenOf(newer)) &&
      multisetDifference(late, expected, formatSideEffectLine).length > 0 &&
      expected.length > 0;
    if (!isSetBack) return undefined;

    return {
      check: 'event-order',
      subject: older.operation.name,
      title: `${callDisplayName(older)} let an older event that arrived late overwrite a newer one`,
      calls: [newer, older],
      found,
      allowed: [['the events in their order', inOrder]],
    };
  };
