import { ImportError } from '../../contracts/files/problems.ts';
import { type AppointmentSlot, formatLocalTimeInZone } from '../../contracts/hours.ts';
import { slotOccupyingStates } from '../../contracts/states.ts';
import { type Appointment, allAppointments, type BookingDatabaseReader } from '../appointments.ts';
import { dayMs, overlaps } from '../periods.ts';
import { inPages } from './batches.ts';
import type { VisitRow } from './reading/visits.ts';

type Timed = Pick<Appointment, 'startsAtMs' | 'endsAtMs' | 'cleanupMs' | 'state'>;

/** A barber's id, or the name of a former barber who has none yet. */
type Chair = number | string;

interface Occupation extends AppointmentSlot {
  /** Undefined for a visit that the shop has already. */
  readonly row: number | undefined;
}

interface StoredVisit {
  readonly customerId: number;
  readonly isImported: boolean;
  isClaimed: boolean;
}

/** Stored with an imported visit, so that its row is recognized after the visit is moved or cancelled. */
export const importKeyOf = (chair: Chair, { startsAtMs, state }: Timed): string =>
  [chair, startsAtMs, slotOccupyingStates.includes(state) ? 'booked' : 'free'].join(' ');

/** The keys of the days on which a visit occupies its chair. */
function dayKeysOf(chair: Chair, { startsAtMs, endsAtMs, cleanupMs, state }: Timed): string[] {
  if (!slotOccupyingStates.includes(state) || endsAtMs === startsAtMs) return [];

  const keys: string[] = [];
  for (let day = Math.floor(startsAtMs / dayMs); day * dayMs < endsAtMs + cleanupMs; day++)
    keys.push(`${chair} ${day}`);
  return keys;
}

const occupationOf = ({ startsAtMs, endsAtMs, cleanupMs }: Timed, row?: number): Occupation => ({
  startsAtMs,
  endsAtMs: endsAtMs + cleanupMs,
  row,
});

/** The calendar during an import: which rows it has already, and which times are taken. */
export class Chairs {
  readonly #occupations = new Map<string, Occupation[]>();
  readonly #stored = new Map<string, StoredVisit[]>();

  /** Keeps only the visits that concern the rows, so that its memory does not grow with the shop. */
  static async read(
    from: BookingDatabaseReader,
    rows: readonly VisitRow[],
    chairOf: (row: VisitRow) => Chair,
  ): Promise<Chairs> {
    const chairs = new Chairs();
    for (const row of rows) {
      chairs.#stored.set(importKeyOf(chairOf(row), row), []);
      for (const key of dayKeysOf(chairOf(row), row)) chairs.#occupations.set(key, []);
    }

    const starts = rows.map(({ startsAtMs }) => startsAtMs).sort((one, other) => one - other);
    // A visit with its clean-up time is shorter than two days.
    const fromMs = (starts[0] ?? 0) - 2 * dayMs;
    const toMs = (starts.at(-1) ?? 0) + 2 * dayMs;
    const nearby = allAppointments(from)
      .select('import_key')
      .where((eb) => eb.between('starts_at_ms', fromMs, toMs).or('import_key', 'is not', null))
      .orderBy('id');
    for await (const page of inPages((lastId = 0) => nearby.where('id', '>', lastId))) {
      for (const visit of page) chairs.#addStored(visit, visit.import_key);
    }
    return chairs;
  }

  /** Whether the shop has this visit already. A stored visit stands for at most one row. */
  claim(chair: Chair, row: VisitRow, isOfCustomer: (visit: StoredVisit) => boolean): boolean {
    const visit = this.#stored
      .get(importKeyOf(chair, row))
      ?.find((each) => !each.isClaimed && isOfCustomer(each));
    if (visit !== undefined) visit.isClaimed = true;
    return visit !== undefined;
  }

  /** Takes the row's time, or throws if that is not free. */
  occupy(chair: Chair, row: VisitRow): void {
    const wanted = occupationOf(row, row.row);
    const days = dayKeysOf(chair, row).map((key) => this.#occupations.get(key) ?? []);

    for (const day of days) {
      const other = day.find((each) => overlaps(each, wanted));
      if (other === undefined) continue;
      if (other.row !== undefined) throw new ImportError('overlaps_row', { other: other.row });
      const time = formatLocalTimeInZone(row.timeZone, other.startsAtMs);
      throw new ImportError('overlaps_visit', { barber: row.barber.name, time });
    }
    for (const day of days) day.push(wanted);
  }

  #addStored(visit: Appointment, importKey: string | null): void {
    const { employeeId, customerId, heldUntilMs } = visit;
    for (const key of dayKeysOf(employeeId, visit)) this.#occupations.get(key)?.push(occupationOf(visit));
    if (heldUntilMs !== null) return;

    const stored = { customerId, isImported: importKey !== null, isClaimed: false };
    for (const key of new Set([importKeyOf(employeeId, visit), importKey ?? '']))
      this.#stored.get(key)?.push(stored);
  }
}
