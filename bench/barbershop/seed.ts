import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { createClient } from 'holdfast/client';
import { AnalyticsApi } from '../../systems/barbershop/contracts/analytics.ts';
import { AuthenApi } from '../../systems/barbershop/contracts/authen.ts';
import { BookingApi } from '../../systems/barbershop/contracts/booking.ts';
import { printedLinkIn, type ServedShop } from '../../systems/barbershop/testing/served-shop.ts';

export const barberCount = 20;
export const visitsPerDay = 8;
const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
export const tomorrowMs = (Math.floor(Date.now() / dayMs) + 1) * dayMs;

/** Gives a new shop its barbers and `size` past visits, and stops it. Returns the owner's headers. */
export async function seedShop(shop: ServedShop, size: number): Promise<Record<string, string>> {
  const first = await shop.serve();
  const joinBy = (url: string, username: string) =>
    createClient(AuthenApi, { baseUrl: first.url }).join({
      token: new URL(url).hash.slice(1),
      username,
      password: 'a long secret',
      first_name: username,
      last_name: 'B',
    });
  const headers = { authorization: `Bearer ${(await joinBy(printedLinkIn(first.lines), 'owner')).token}` };
  const authen = createClient(AuthenApi, { baseUrl: first.url, headers });
  const booking = createClient(BookingApi, { baseUrl: first.url, headers });

  await booking.saveService({ name: 'Cut', minutes: 30, cleanup_minutes: 0, price: 20, barber_ids: null });
  const week = Object.fromEntries(
    ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'].map((day) => [day, [['09:00', '19:00']]]),
  );
  const barberIds: number[] = [];
  while (barberIds.length < barberCount) {
    const { user_id: id } = await joinBy((await authen.invite({})).url, `barber-${barberIds.length}`);
    await booking.saveHours({
      id,
      hours: { time_zone: 'Europe/London', slot_minutes: 15, price: 20, week },
    });
    barberIds.push(id);
  }
  await first.stop();

  addVisits(join(shop.folder, 'data/booking/booking.sqlite'), barberIds, size);
  return headers;
}

/**
 * Loads a new warehouse, which reads the tables and so finds the rows that were added without events. Returns
 * the time from the shop's start until all rows are in the reports.
 */
export async function loadWarehouse(shop: ServedShop, headers: Record<string, string>): Promise<number> {
  rmSync(join(shop.folder, 'data/analytics-1'), { recursive: true });

  const startMs = performance.now();
  const loading = await shop.serve();
  await createClient(AnalyticsApi, { baseUrl: loading.url, headers }).runEtl();
  const tookMs = performance.now() - startMs;

  await loading.stop();
  return tookMs;
}

function addVisits(file: string, barberIds: readonly number[], size: number): void {
  using database = new DatabaseSync(file);
  const customerCount = size / 10;
  const addCustomer = database.prepare("INSERT INTO customers (id, name) VALUES (?, 'A customer')");
  const addVisit = database.prepare(`INSERT INTO appointments
    (employee_id, customer_id, starts_at_ms, ends_at_ms, state, time_zone, price, transaction_id)
    VALUES (?, ?, ?, ?, ?, 'Europe/London', 20, '')`);

  database.exec('BEGIN');
  for (let id = 1; id <= customerCount; id++) addCustomer.run(-id);
  let count = 0;
  for (let day = -size / barberCount / visitsPerDay; day < 7; day++) {
    const state = day < 0 ? 'completed' : 'confirmed';
    for (let visit = 0; visit < visitsPerDay; visit++) {
      const atMs = tomorrowMs + day * dayMs + (9 + visit) * hourMs;
      for (const id of barberIds)
        addVisit.run(id, -1 - (count++ % customerCount), atMs, atMs + hourMs / 2, state);
    }
  }
  database.exec('COMMIT');
}
