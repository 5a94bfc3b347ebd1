import { ImportError } from '../../../contracts/files/problems.ts';
import type { Service } from '../../../contracts/shop.ts';
import { CancelReason } from '../../../contracts/visits.ts';
import type { Appointment } from '../../core/appointment.ts';
import type { Catalog } from '../../core/orders.ts';
import { minuteMs } from '../../core/periods.ts';
import { totalPriceOf } from '../../core/prices.ts';
import { limits } from '../../limits.ts';
import { inBatches, mapOrReject } from '../batches.ts';
import { readLine, readMinutes, readNotes, readWholeNumber } from './cells.ts';
import type { Columns } from './columns.ts';
import { type Matched, type Named, NameMatcher } from './names.ts';
import { type Person, readPerson } from './people.ts';
import { PriceReader } from './prices.ts';
import type { Questions } from './questions.ts';
import type { TableRow } from './table.ts';
import { TimeReader, type VisitTime } from './times.ts';

type Details = Pick<
  Appointment,
  'state' | 'price' | 'servicesJson' | 'cleanupMs' | 'note' | 'stars' | 'cancelReason'
>;

export interface VisitRow extends VisitTime, Details {
  readonly row: number;
  /** Undefined for the visit of a deleted customer. */
  readonly person: Person | undefined;
  readonly barber: Matched<Named>;
  readonly currency: string;
}

interface Shop extends Pick<Catalog, 'settings' | 'services'> {
  readonly barbers: readonly Named[];
  /** Confirmed visits that have ended by this time count as completed. */
  readonly completedUntilMs: number;
}

/** Asks what the rows leave open. Once that is answered, it returns a function that reads a row. */
export async function visitReaderFor(
  rows: readonly TableRow[],
  columns: Columns,
  questions: Questions,
  shop: Shop,
): Promise<(row: TableRow) => VisitRow> {
  const times = new TimeReader(columns, shop.settings.time_zone);
  const prices = new PriceReader(columns, shop.settings.currency);
  const names = new NameMatcher(columns, shop.barbers, shop.services);
  const readers = [times, prices, names];
  const requireVisit = (row: TableRow): TableRow => {
    columns.requireAligned(row);
    times.requireTime(row);
    return row;
  };

  for await (const batch of inBatches(rows)) {
    for (const row of mapOrReject(batch, [], requireVisit)) {
      for (const reader of readers) reader.survey(row);
    }
  }
  for (const reader of readers) reader.ask(questions);
  questions.requireAnswers();

  return (row) => {
    requireVisit(row);
    const barber = names.barberOf(row);
    const state = names.stateOf(row);
    const services = names.servicesOf(row);
    const { startsAtMs, endsAtMs, timeZone } = times.read(row, usualMinutesOf(services));
    const { total, items, currency } = prices.read(row);
    const priced = withPrices(services, items, total);
    // The shop's own clean-up times would make visits overlap that were booked back to back.
    const cleanupMinutes = readMinutes(columns.text(row, 'cleanup_minutes'), limits.cleanupMinutesMax) ?? 0;

    return {
      row: row.row,
      person: readPerson(row, columns),
      barber,
      startsAtMs,
      endsAtMs,
      timeZone,
      cleanupMs: cleanupMinutes * minuteMs,
      state: state === 'confirmed' && endsAtMs <= shop.completedUntilMs ? 'completed' : state,
      servicesJson: JSON.stringify(priced),
      price: total ?? totalPriceOf(priced),
      currency,
      note: readNotes(columns.texts(row, 'notes')),
      stars: readWholeNumber(columns.text(row, 'stars'), 1, 5) ?? null,
      cancelReason: readLine(columns.text(row, 'cancel_reason'), CancelReason.unwrap()),
    };
  };
}

function usualMinutesOf(services: readonly Matched<Service>[]): number | undefined {
  const areKnown = services.length > 0 && services.every(({ id }) => id !== undefined);
  return areKnown ? services.reduce((sum, { minutes = 0 }) => sum + minutes, 0) : undefined;
}

/** No service has the id 0, so an unmatched one is treated like one that the shop has removed. */
function withPrices(
  services: readonly Matched<Service>[],
  itemPrices: readonly number[],
  total: number | undefined,
): Pick<Service, 'id' | 'name' | 'price'>[] {
  const pricesFit = itemPrices.length === 0 || itemPrices.length === services.length;
  if (!pricesFit || services.length > limits.servicesPerVisitMax)
    throw new ImportError('bad_services', { max: limits.servicesPerVisitMax });

  const solePrice = services.length === 1 ? total : undefined;
  return services.map(({ id = 0, name, price = 0 }, index) => ({
    id,
    name,
    price: itemPrices[index] ?? solePrice ?? price,
  }));
}
