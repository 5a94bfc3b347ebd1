import { createClient } from 'holdfast/client';
import { AuthenApi } from '../../contracts/authen.ts';
import { BookingWithTransferApi } from '../../contracts/transfer.ts';

const barberCount = 4;
const visitsPerDay = 8;
const hourMs = 3_600_000;

/** Sets up a new shop whose owner cuts hair at all hours. */
export async function setUpOwner(baseUrl: string, setupLink: string) {
  const { user_id: id, token } = await createClient(AuthenApi, { baseUrl }).join({
    token: new URL(setupLink).hash.slice(1),
    username: 'olga',
    password: 'a long secret',
    first_name: 'Olga',
    last_name: 'Berg',
  });
  const headers = { authorization: `Bearer ${token}` };
  const client = createClient(BookingWithTransferApi, { baseUrl, headers });

  const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
  const week = Object.fromEntries(days.map((day) => [day, [['00:00', '24:00']]]));
  await client.saveService({ name: 'Cut', minutes: 30, cleanup_minutes: 0, price: 20, barber_ids: null });
  await client.saveHours({ id, hours: { time_zone: 'Europe/Berlin', slot_minutes: 30, price: 20, week } });
  return { id, headers, client };
}

/** The request that imports this many visits of four barbers, with a customer for every ten visits. */
export function largeImport(count: number, { note = 'As last time', year = 2020 } = {}) {
  const barberOf = (index: number): string => `Barber ${index % barberCount}`;
  const lines = ['start,minutes,barber,customer,email,phone,service,price,note'];
  for (let index = 0; index < count; index++) {
    const turn = Math.floor(index / barberCount);
    const hours = 24 * Math.floor(turn / visitsPerDay) + 9 + (turn % visitsPerDay);
    const start = new Date(Date.UTC(year) + hours * hourMs).toISOString().slice(0, 16);
    const number = index % Math.ceil(count / 10);
    const customer = `Zoë ${number},zoe${number}@example.com,0171 ${5_000_000 + number}`;
    lines.push(`${start},45,${barberOf(index)},${customer},Cut,24.50,${note}`);
  }

  const barbers = Array.from({ length: barberCount }, (_, index) => [
    `barber:${barberOf(index)}`,
    'former',
  ]);
  return {
    kind: 'appointments' as const,
    file: new File([lines.join('\r\n')], 'appointments.csv'),
    answers: { time_zone: 'Europe/Berlin', ...Object.fromEntries(barbers) },
    completes_past: true,
  };
}
