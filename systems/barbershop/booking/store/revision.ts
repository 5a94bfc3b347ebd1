import { digestOf } from '../../quotas.ts';
import { refusalError } from '../../responses.ts';
import type { BookingDatabaseReader } from './database.ts';
import { readServices } from './services.ts';

/** A digest of the records that a request replaces whole: settings, services, hours and the shop's look. */
export async function readRevision(from: BookingDatabaseReader): Promise<string> {
  const records = [
    await from.selectFrom('shop_settings').select('settings').execute(),
    await readServices(from),
    await from.selectFrom('working_hours').selectAll().orderBy('employee_id').execute(),
    await from.selectFrom('shop_face').select(['title', 'about', 'colour', 'privacy', 'imprint']).execute(),
  ];
  return digestOf(JSON.stringify(records));
}

/** Call it in the transaction of the change. A request without a revision replaces whatever is stored. */
export async function requireRevision(
  from: BookingDatabaseReader,
  revision: string | undefined,
): Promise<void> {
  if (revision !== undefined && revision !== (await readRevision(from))) throw refusalError('shop_changed');
}
