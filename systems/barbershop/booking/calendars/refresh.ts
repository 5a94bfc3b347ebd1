import { setImmediate } from 'node:timers/promises';
import type { AppointmentSlot } from '../../contracts/hours.ts';
import type { CodedProblem } from '../../contracts/problems.ts';
import { staffProblem } from '../../contracts/staff-problems.ts';
import { wakeWaitingList } from '../actions/changes.ts';
import { type BookingContext, calendarTopic, nowMsOf } from '../actions/context.ts';
import { removeCalendar } from '../actions/private-calendars.ts';
import { fetchRoster } from '../actions/roster.ts';
import { addDays, dateInZone, periodOfDates } from '../dates.ts';
import { CalendarFetchJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { readSettings } from '../store/catalog.ts';
import type { BookingDatabase, BookingTransaction } from '../store/database.ts';
import { bookableHours } from '../store/hours.ts';
import {
  addBusyPeriods,
  type CalendarRow,
  deleteBusyPeriods,
  findCalendar,
  periodsOfCalendar,
  updateCalendar,
} from '../store/private-calendars.ts';
import { readShopUid } from '../store/shop.ts';
import { downloadCalendar } from './download.ts';
import { CalendarError } from './errors.ts';
import { readInThread } from './in-thread.ts';

interface FetchOutcome {
  /** Without them, the stored ones stay. */
  readonly periods?: readonly AppointmentSlot[];
  readonly columns?: Partial<CalendarRow>;
  readonly problem: CodedProblem | undefined;
}

/** Anybody can be a barber of an open shop, so it fetches nothing, and drops what would go stale. */
const inOpenShop: FetchOutcome = {
  periods: [],
  columns: { known_until_ms: null },
  problem: staffProblem('shop_not_managed'),
};

/** The effect of a calendar's job. It enqueues the next run, so a shop without calendars has none. */
export async function refreshCalendar(
  id: number,
  context: BookingContext,
  signal: AbortSignal,
): Promise<void> {
  const { database, notifications } = context;
  const calendar = await findCalendar(database, id);
  if (calendar === undefined) return;

  const { mode, staff } = await fetchRoster(context);
  if (!staff.some((member) => member.id === calendar.employee_id && !member.has_left))
    return database.transaction().execute((tx) => removeCalendar(tx, id));

  const { periods, columns, problem } =
    mode === 'managed' ? await fetchPeriods(calendar, context, signal) : inOpenShop;
  const hasChanged = periods !== undefined && (await replacePeriods(database, id, periods));

  await whileSubscribed(database, id, async (tx, latest) => {
    const isRequestedAgain = latest.requested_at_ms !== calendar.requested_at_ms;
    await updateCalendar(tx, id, {
      ...columns,
      requested_at_ms: isRequestedAgain ? latest.requested_at_ms : null,
      problem_json: problem === undefined ? null : JSON.stringify(problem),
      problem_since_ms: problem === undefined ? null : problemSinceMsOf(problem, latest, nowMsOf(context)),
    });
    await tx.enqueue(CalendarFetchJob, { id }, { key: `${id}`, delayMs: limits.calendarPeriodMs });
    if (hasChanged) await wakeWaitingList(tx);
  });
  if (hasChanged) notifications.notify(calendarTopic);
}

const isWarning = ({ details: { code } }: CodedProblem): boolean =>
  ['calendar_unknown_zone', 'calendar_bad_events', 'calendar_bad_events_dated'].includes(code);

/** A failure lasts through changes of its cause, but a warning about a file that was read is none. */
function problemSinceMsOf(problem: CodedProblem, before: CalendarRow, nowMs: number): number | null {
  const lasts =
    before.problem_json !== null && isWarning(JSON.parse(before.problem_json)) === isWarning(problem);
  return lasts ? before.problem_since_ms : nowMs;
}

async function fetchPeriods(
  calendar: CalendarRow,
  context: BookingContext,
  signal: AbortSignal,
): Promise<FetchOutcome> {
  const { database, config } = context;
  const { time_zone: shopZone, horizon_days: horizon } = await readSettings(database);
  const today = dateInZone(shopZone, nowMsOf(context));
  // A visit that starts on the horizon's last day may end on the next.
  const lastDay = addDays(today, horizon === null ? limits.busyDaysDefault : horizon + 1);
  const options = {
    window: periodOfDates(shopZone, today, lastDay),
    barberZone: (await bookableHours(database, calendar.employee_id))?.time_zone ?? shopZone,
    ownUidSuffix: `-${await readShopUid(database)}`,
  };

  const deadline = () => AbortSignal.any([signal, AbortSignal.timeout(limits.calendarTimeoutMs)]);
  try {
    const file = await downloadCalendar(calendar.url, config.CALENDAR_HOSTS, deadline());
    const { periods, problem } = await readInThread(file, options, deadline());
    return {
      periods,
      problem,
      columns: { fetched_at_ms: nowMsOf(context), known_until_ms: options.window.endsAtMs },
    };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof CalendarError)) throw error;
    return { problem: error.problem };
  }
}

/**
 * Writes what has changed in short transactions, and resolves to whether anything has. It adds before it
 * deletes, so a time that is busy both before and after is never free in between, nor after a crash.
 */
async function replacePeriods(
  database: BookingDatabase,
  id: number,
  wanted: readonly AppointmentSlot[],
): Promise<boolean> {
  const stored = await periodsOfCalendar(database, id);
  const added = without(wanted, stored);
  const removed = without(stored, wanted);

  const steps = [
    { periods: added, write: addBusyPeriods },
    { periods: removed, write: deleteBusyPeriods },
  ];
  for (const { periods, write } of steps) {
    for (let start = 0; start < periods.length; start += limits.busyPeriodsPerWriteMax) {
      const batch = periods.slice(start, start + limits.busyPeriodsPerWriteMax);
      await whileSubscribed(database, id, (tx) => write(tx, id, batch));
      await setImmediate();
    }
  }
  return added.length + removed.length > 0;
}

function without(
  periods: readonly AppointmentSlot[],
  others: readonly AppointmentSlot[],
): AppointmentSlot[] {
  const keyOf = ({ startsAtMs, endsAtMs }: AppointmentSlot): string => `${startsAtMs} ${endsAtMs}`;
  const known = new Set(others.map(keyOf));
  return periods.filter((period) => !known.has(keyOf(period)));
}

/** A calendar can be removed while it is fetched, and nothing of it may be written afterwards. */
const whileSubscribed = (
  database: BookingDatabase,
  id: number,
  write: (tx: BookingTransaction, calendar: CalendarRow) => Promise<void>,
): Promise<void> =>
  database.transaction().execute(async (tx) => {
    const calendar = await findCalendar(tx, id);
    if (calendar !== undefined) await write(tx, calendar);
  });
