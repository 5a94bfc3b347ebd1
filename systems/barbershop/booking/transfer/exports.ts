import { stringify } from 'csv-stringify/sync';
import { asCsvDownload, csvOptions, type DownloadResponse } from '../../contracts/files/csv.ts';
import { limits } from '../../contracts/files/limits.ts';
import { guardText, joinList } from '../../contracts/files/wire.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { type Appointment, allAppointments, servicesOf } from '../appointments.ts';
import type { BookingContext } from '../context.ts';
import { hasKeptBlock } from '../customers/blocking.ts';
import {
  type CustomerRow,
  customersOf,
  fillAccountNames,
  requireCustomer,
} from '../customers/customers.ts';
import { minuteMs, periodOfDates } from '../periods.ts';
import { fetchRoster, readSettings } from '../shop/catalog.ts';
import { customerNameOf, shownVisits } from '../views.ts';
import { fetchBarberNames } from './barber-names.ts';
import { inPages } from './batches.ts';
import { customersAfter, readCustomerNumbering } from './directory.ts';
import { ZoneClock } from './zone-clock.ts';

type DownloadContext = BookingContext & { readonly response: DownloadResponse };

/** The cell of a row under each heading. */
type Layout<Row> = Readonly<Record<string, (row: Row) => string | number | null | undefined>>;

const flagOf = (value: number | undefined): string => (value === 1 ? 'yes' : '');

export async function exportCustomers(after: number | undefined, context: DownloadContext): Promise<Blob> {
  const { database } = context;
  await fillAccountNames(context);

  // A guest who has only asked for a link is not a customer yet.
  const pages = inPages((lastId = after) =>
    customersAfter(database, lastId).where((eb) => {
      const visits = eb
        .selectFrom('appointments')
        .select('id')
        .whereRef('customer_id', '=', 'customers.id');
      return eb
        .or({ is_provisional: 0, is_blocked: 1 })
        .or('imported_number', 'is not', null)
        .or(eb.exists(visits.where('held_until_ms', 'is', null)));
    }),
  );
  const numberOf = await readCustomerNumbering(database);
  return toFile<CustomerRow>('customers', pages, context, {
    name: (customer) => guardText(customerNameOf(customer)),
    email: ({ email }) => guardText(email ?? ''),
    phone: ({ phone }) => guardText(phone),
    notes: ({ notes }) => guardText(notes),
    language: ({ language }) => language,
    blocked: ({ is_blocked }) => flagOf(is_blocked),
    email_unconfirmed: ({ is_provisional }) => flagOf(is_provisional),
    customer_number: (customer) => guardText(numberOf(customer)),
  });
}

export async function exportAppointments(
  {
    after = 0,
    from = '1969-01-01',
    to = '9999-01-01',
  }: { after?: number | undefined; from?: string | undefined; to?: string | undefined },
  context: DownloadContext,
): Promise<Blob> {
  const { database } = context;
  await fillAccountNames(context);
  const barberNames = new Map((await fetchBarberNames(context)).map(({ id, name }) => [id, name]));
  const settings = await readSettings(database);
  const numberOf = await readCustomerNumbering(database);
  const clock = new ZoneClock();

  const period = periodOfDates(settings.time_zone, from, to);
  const chosen = allAppointments(database)
    .where('starts_at_ms', '>=', period.startsAtMs)
    .where('starts_at_ms', '<', period.endsAtMs)
    .where('held_until_ms', 'is', null)
    .orderBy('id');
  async function* pages(): AsyncGenerator<(Appointment & { customer: CustomerRow | undefined })[]> {
    for await (const page of inPages((lastId = after) => chosen.where('id', '>', lastId))) {
      const customers = await customersOf(database, page);
      yield page.map((visit) => ({ ...visit, customer: customers.get(visit.customerId) }));
    }
  }

  return toFile('appointments', pages(), context, {
    start: ({ timeZone, startsAtMs }) => clock.format(timeZone, startsAtMs),
    end: ({ timeZone, endsAtMs }) => clock.format(timeZone, endsAtMs),
    time_zone: ({ timeZone }) => guardText(timeZone),
    barber: ({ employeeId }) => guardText(barberNames.get(employeeId) ?? ''),
    customer: ({ customer }) => customer && guardText(customerNameOf(customer)),
    email: ({ customer }) => guardText(customer?.email ?? ''),
    phone: ({ customer }) => guardText(customer?.phone ?? ''),
    services: (visit) => guardText(joinList(servicesOf(visit).map(({ name }) => name))),
    price: ({ price }) => price,
    currency: ({ currency }) => currency ?? settings.currency,
    state: ({ state }) => state,
    stars: ({ stars }) => stars,
    note: ({ note }) => guardText(note),
    cancel_reason: ({ cancelReason }) => guardText(cancelReason),
    service_prices: (visit) => joinList(servicesOf(visit).map(({ price }) => price)),
    cleanup_minutes: ({ cleanupMs }) => cleanupMs / minuteMs,
    email_unconfirmed: ({ customer }) => flagOf(customer?.is_provisional),
    customer_number: ({ customer }) => customer && guardText(numberOf(customer)),
  });
}

/** All that booking stores about one person, and nothing about their family. */
export async function exportCustomer(id: number, context: BookingContext) {
  const { database, guard } = context;
  await guard.wait([userLockKey(id)]);
  await fillAccountNames(context);
  const roster = await fetchRoster(context);
  const numberOf = await readCustomerNumbering(database);

  const customer = await requireCustomer(database, id);
  const visits = await allAppointments(database)
    .where('customer_id', '=', id)
    .orderBy('starts_at_ms')
    .execute();
  const waiting = await database
    .selectFrom('waiting')
    .select('date')
    .where('customer_id', '=', id)
    .execute();
  const mails = await database
    .selectFrom('booking_failed_mails')
    .selectAll()
    .where('person_id', '=', id)
    .execute();
  const devices = await database
    .selectFrom('guest_devices')
    .select('ends_at_ms')
    .where('customer_id', '=', id)
    .execute();
  const [account] = id > 0 ? await context.authen.contacts({ ids: [id] }) : [];

  return {
    ...customer,
    customer_number: numberOf(customer),
    language: account?.language ?? customer.language,
    devices_remembered_until: devices.map((device) => new Date(device.ends_at_ms).toISOString()),
    is_blocked: customer.is_blocked === 1 || (await hasKeptBlock(database, customer)),
    visits: await shownVisits(database, visits, roster),
    waiting_for: waiting.map(({ date }) => date),
    undelivered_mails: mails.map((mail) => ({
      ...mail,
      failed_at: new Date(mail.failed_at_ms).toISOString(),
    })),
  };
}

/** Writes as many rows as one import takes. If there are more, a header says where the next file begins. */
async function toFile<Row extends { readonly id: number }>(
  name: string,
  pages: AsyncIterable<Row[]>,
  { response }: DownloadContext,
  layout: Layout<Row>,
): Promise<Blob> {
  // The byte order mark makes Excel read UTF-8.
  const lines = [stringify([Object.keys(layout)], { ...csvOptions, bom: true })];
  let bytes = 0;
  let lastId = 0;

  for await (const page of pages) {
    for (const row of page) {
      if (lines.length > limits.rowsMax || bytes > limits.exportBytesMax) {
        response.header('x-next-after', `${lastId}`);
        return asCsvDownload(response, name, lines.join(''));
      }
      const line = stringify([Object.values(layout).map((cellOf) => cellOf(row))], csvOptions);
      lines.push(line);
      bytes += Buffer.byteLength(line);
      lastId = row.id;
    }
  }
  return asCsvDownload(response, name, lines.join(''));
}
