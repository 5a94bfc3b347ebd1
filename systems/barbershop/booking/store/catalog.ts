import type { Roster } from '../../contracts/access.ts';
import type { WorkingHoursConfig } from '../../contracts/hours.ts';
import type { ShopSettings } from '../../contracts/shop.ts';
import type { Catalog, StoredSettings } from '../core/orders.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';
import { readServices } from './services.ts';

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
  const services = await readServices(from);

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

export async function storeSettings(tx: BookingTransaction, given: ShopSettings): Promise<void> {
  const settings = JSON.stringify(given);
  await tx
    .insertInto('shop_settings')
    .values({ id: 1, settings })
    .onConflict((conflict) => conflict.column('id').doUpdateSet({ settings }))
    .execute();
}
