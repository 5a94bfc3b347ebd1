import { type Call, type DescribedOperation, isSuccess } from '../../calls/call.ts';
import { jsonOf } from '../../calls/values.ts';
import { eventIdField, isWebhook } from '../../calls/webhooks.ts';
import { type Change, lineOf } from '../comparison.ts';
import { subtract } from '../observation.ts';
import { type Check, differingTables, nameOf } from './check.ts';
import { repeatsSafely } from './undisturbed.ts';

/** An event without an id of its own is identified by what it reports. */
const subjectIdField = /^(message|transaction|payment|charge)_?id$/i;
const orderField =
  /^((event_?)?(created|updated|occurred|sent|time(stamp)?)(_?at)?(_?ms)?|seq(uence)?(_?number)?|version)$/i;
const logTable =
  /log|event|deliver|audit|history|inbox|hook|callback|notification|receipt|request|attempt|outbox/i;
const minuteMs = 60_000;

/** The input of a program's operation has the body under that name. */
const bodyOf = ({ input }: Call): Record<string, unknown> => Object(Object(input).body ?? input);

function withBody(call: Call, fields: Record<string, unknown>): Call {
  const body = { ...bodyOf(call), ...fields };
  return { ...call, input: Object(call.input).body ? { ...Object(call.input), body } : body };
}

function idFieldOf(call: Call, pattern: RegExp): string | undefined {
  const { path = '' } = call.operation as Partial<DescribedOperation>;
  return Object.keys(bodyOf(call)).find((field) => pattern.test(field) && !path.includes(`:${field}`));
}

/** Whether a call delivers a provider's event, as opposed to managing a user's own webhooks. */
export function deliversEvent(call: Call): boolean {
  const hasId = [eventIdField, subjectIdField].some((pattern) => idFieldOf(call, pattern) !== undefined);
  const isSignedIn = call.caller?.token !== undefined || call.caller?.user !== undefined;
  return isWebhook(call.operation) && hasId && !isSignedIn;
}

/**
 * Providers deliver an event at least once, so a webhook does not change the tables at each delivery. It may
 * add a row to a log of deliveries.
 */
export const takesEventOnce =
  (call: Call): Check =>
  async (state) => {
    const violation = await repeatsSafely(call)(state);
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

/** Makes a call an event that has happened after `older`. Returns undefined if events have no order. */
function asNewer(call: Call, older: Call): Call | undefined {
  const body = bodyOf(older);
  const idField = idFieldOf(older, eventIdField) ?? '';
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
 * Providers deliver events in any order. If events carry their time or a sequence number, an older one that
 * arrives late does not set a row back.
 */
export const takesEventsInOrder =
  (older: Call, other: Call): Check =>
  async (state) => {
    const { comparison } = state;
    const newer = asNewer(other, older);
    if (newer === undefined) return undefined;

    const inOrder = await state.serial(older, newer);
    const found = await state.serial(newer, older);
    if (![...inOrder.replies, ...found.replies].every(isSuccess)) return undefined;

    // The order matters only where the older event has overwritten all that the newer one wrote to a row.
    const overwrittenOf = async (...calls: Call[]): Promise<Change[]> => {
      const observation = await state.serial(...calls);
      const rows = comparison.rows(observation, { ignoresCounters: true });
      return rows.filter(({ sign, table }) => sign === '+' && table in observation.removed);
    };
    const isSame = (one: Change[], two: Change[]): boolean =>
      jsonOf(one.map(lineOf)) === jsonOf(two.map(lineOf));
    const late = await overwrittenOf(newer, older);
    const expected = await overwrittenOf(older, newer);
    const isSetBack =
      isSame(late, await overwrittenOf(older)) &&
      isSame(expected, await overwrittenOf(newer)) &&
      subtract(late, expected, lineOf).length > 0 &&
      expected.length > 0;
    if (!isSetBack) return undefined;

    return {
      check: 'event-order',
      subject: older.operation.name,
      title: `${nameOf(older)} let an older event that arrived late overwrite a newer one`,
      calls: [newer, older],
      found,
      allowed: [['the events in their order', inOrder]],
    };
  };
