import { stringify } from 'csv-stringify/sync';
import { asCsvDownload, csvOptions, type DownloadResponse } from '../../contracts/files/csv.ts';
import { limits } from '../../contracts/files/limits.ts';
import { guardText, joinList } from '../../contracts/files/wire.ts';
import { isGuest } from '../../contracts/states.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { fillAccountNames } from '../actions/accounts.ts';
import type { BookingContext } from '../actions/context.ts';
import { readOptOuts, wantsRatingMails, wantsTexts } from '../actions/opt-outs.ts';
import { fetchRoster } from '../actions/roster.ts';
import { type Appointment, servicesOf } from '../core/appointment.ts';
import { minuteMs } from '../core/periods.ts';
import { periodOfDates } from '../dates.ts';
import { aliasesOf } from '../store/aliases.ts';
import { historyOf } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import { type CustomerRow, customersOf, requireCustomer } from '../store/customers.ts';
import { devicesOf } from '../store/devices.ts';
import { failedMailsOf } from '../store/failed-mails.ts';
import { hasKeptBlock } from '../store/kept-blocks.ts';
import { textsOf } from '../store/texts.ts';
import { exportedAppointmentPages, exportedCustomerPages } from '../store/transfer.ts';
import { entriesOf } from '../store/waiting.ts';
import { customerNameOf, visitsForStaff } from '../views.ts';
import { fetchBarberNames } from './barber-names.ts';
import { readCustomerNumbering } from './directory.ts';
import type { TransferredField } from './fields.ts';
import { ZoneClock } from './zone-clock.ts';

type DownloadContext = BookingContext & { readonly response: DownloadResponse };

/** The cell of a row under one heading. */
type Cell<Row> = (row: Row) => string | number | null | undefined;

type ExportedVisit = Appointment & { readonly customer: CustomerRow | undefined };

/** The headings under which each field is exported. */
interface HeadingsOfField {
  startsAtMs: 'start';
  endsAtMs: 'end';
  timeZone: 'time_zone';
  employeeId: 'barber';
  customerId: 'customer' | 'email' | 'phone' | 'email_unconfirmed' | 'customer_number';
  servicesJson: 'services' | 'service_prices';
  price: 'price';
  currency: 'currency';
  state: 'state';
  stars: 'stars';
  note: 'note';
  staffNote: 'staff_note';
  cancelReason: 'cancel_reason';
  cleanupMs: 'cleanup_minutes';
}
type AppointmentHeading = HeadingsOfField[TransferredField];

const flagOf = (value: number | boolean | undefined): string => (value ? 'yes' : '');

export async function exportCustomers(after: number | undefined, context: DownloadContext): Promise<Blob> {
  const { database } = context;
  await fillAccountNames(context);

  const pages = exportedCustomerPages(database, after);
  const numberOf = await readCustomerNumbering(database);
  const optOutsOf = await readOptOuts(database);
  return toFile<CustomerRow>('customers', pages, context, {
    name: (customer) => guardText(customerNameOf(customer)),
    email: ({ email }) => guardText(email ?? ''),
    phone: ({ phone }) => guardText(phone),
    notes: ({ notes }) => guardText(notes),
    language: ({ language }) => language,
    blocked: ({ is_blocked }) => flagOf(is_blocked),
    email_unconfirmed: ({ is_provisional }) => flagOf(is_provisional),
    customer_number: (customer) => guardText(numberOf(customer)),
    no_rating_mails: (customer) => flagOf(optOutsOf(customer).refusesRatingMails),
    no_texts: (customer) => flagOf(optOutsOf(customer).refusesTexts),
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

  async function* pages(): AsyncGenerator<ExportedVisit[]> {
    for await (const page of exportedAppointmentPages(database, period, after)) {
      const customers = await customersOf(database, page);
      yield page.map((visit) => ({ ...visit, customer: customers.get(visit.customerId) }));
    }
  }

  return toFile<ExportedVisit, AppointmentHeading>('appointments', pages(), context, {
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
    staff_note: ({ staffNote }) => guardText(staffNote),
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
  const visits = await historyOf(database, id);
  const waiting = await entriesOf(database, [id]);
  const mails = await failedMailsOf(database, id);
  const texts = await textsOf(database, id);
  const devices = await devicesOf(database, id);
  const [account] = !isGuest(id) ? await context.authen.contacts({ ids: [id] }) : [];

  return {
    ...customer,
    customer_number: numberOf(customer),
    language: account?.language ?? customer.language,
    devices_remembered_until: devices.map((device) => new Date(device.ends_at_ms).toISOString()),
    is_blocked: customer.is_blocked === 1 || (await hasKeptBlock(database, customer)),
    visits: await visitsForStaff(database, visits, roster),
    merged_records: await aliasesOf(database, id),
    wants_rating_mails: await wantsRatingMails(database, id),
    wants_texts: await wantsTexts(database, id),
    texts: texts.map((text) => ({ at: new Date(text.changed_at_ms).toISOString(), state: text.state })),
    waiting_for: waiting.map(({ date }) => date),
    undelivered_mails: mails.map((mail) => ({
      ...mail,
      failed_at: new Date(mail.failed_at_ms).toISOString(),
    })),
  };
}

/** Writes as many rows as one import takes. If there are more, a header says where the next file begins. */
async function toFile<Row extends { readonly id: number }, Heading extends string = string>(
  name: string,
  pages: AsyncIterable<Row[]>,
  { response }: DownloadContext,
  layout: Readonly<Record<Heading, Cell<Row>>>,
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
      const line = stringify([Object.values<Cell<Row>>(layout).map((cellOf) => cellOf(row))], csvOptions);
      lines.push(line);
      bytes += Buffer.byteLength(line);
      lastId = row.id;
    }
  }
  return asCsvDownload(response, name, lines.join(''));
}
