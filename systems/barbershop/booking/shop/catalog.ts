import type { Roster } from '../../contracts/access.ts';
import type { ShopMode } from '../../contracts/account-forms.ts';
import type { WorkingHoursConfig } from '../../contracts/hours.ts';
import type { Service, ShopBarber, ShopSettings } from '../../contracts/shop.ts';
import { limits } from '../../limits.ts';
import type { BookingDatabaseReader } from '../appointments.ts';
import type { BookingContext } from '../context.ts';
import { withFormerBarbers } from '../transfer/former-barbers.ts';

/** What can be booked, with whom, and by which rules. */
export interface Catalog {
  readonly settings: StoredSettings;
  readonly services: Service[];
  readonly barbers: ShopBarber[];
}

type StoredSettings = ShopSettings & { readonly isSetUp: boolean };

/** Until an owner sets the shop up, no rule restricts a booking. */
const defaultSettings = {
  name: 'Barbershop',
  address: '',
  phone: '',
  currency: 'EUR',
  notice_minutes: 0,
  horizon_days: null,
  upcoming_max: null,
  auto_confirm: false,
  isSetUp: false,
};

export async function readSettings(from: BookingDatabaseReader): Promise<StoredSettings> {
  const row = await from.selectFrom('shop_settings').select('settings').executeTakeFirst();
  if (row !== undefined) return { ...JSON.parse(row.settings), isSetUp: true };

  const first = await from
    .selectFrom('working_hours')
    .select('hours')
    .orderBy('employee_id')
    .limit(1)
    .executeTakeFirst();
  return { ...defaultSettings, time_zone: first === undefined ? 'UTC' : JSON.parse(first.hours).time_zone };
}

export async function readCatalog(from: BookingDatabaseReader, { staff }: Roster): Promise<Catalog> {
  const settings = await readSettings(from);
  const serviceRows = await from
    .selectFrom('services')
    .selectAll()
    .orderBy('position')
    .orderBy('id')
    .execute();
  const services = serviceRows.map((row) => ({ ...row, barber_ids: JSON.parse(row.barber_ids) }));

  const hourRows = await from
    .selectFrom('working_hours')
    .selectAll()
    .where('employee_id', 'not in', (eb) => eb.selectFrom('booking_stops').select('user_id'))
    .execute();
  const hoursById = new Map<number, WorkingHoursConfig>(
    hourRows.map((row) => [row.employee_id, JSON.parse(row.hours)]),
  );
  const barbers = staff.flatMap(({ id, name, rating, has_left: hasLeft }) => {
    const hours = hoursById.get(id);
    return hours === undefined || hasLeft ? [] : [{ id, name, rating, hours }];
  });
  return { settings, services, barbers };
}

/** Asks authen who works here. Call it before a transaction, not in one. */
export async function fetchRoster({ authen, database, state }: BookingContext): Promise<Roster> {
  const roster = await authen.roster();
  state.lastMode = roster.mode;
  return withFormerBarbers(database, roster);
}

/** Asks authen for the mode. While authen is down, it returns the last one that this instance has seen. */
export async function fetchMode({ authen, state }: BookingContext): Promise<ShopMode | undefined> {
  const mode = await authen
    .mode(undefined, { timeoutMs: limits.optionalCallTimeoutMs })
    .catch(() => undefined);
  state.lastMode = mode ?? state.lastMode;
  return state.lastMode;
}

export const offersService = ({ barber_ids: ids }: Service, barberId: number): boolean =>
  ids === null || ids.includes(barberId);
