import type { Selectable } from 'holdfast';
import type { FailedMailTable } from '../../mail/outbox.ts';
import type { BookingDatabaseReader, BookingTransaction } from './database.ts';

export const undeliveredMails = (from: BookingDatabaseReader) =>
  from.selectFrom('booking_failed_mails').where('state', '!=', 'closed');

export const findRetriedMail = (
  from: BookingDatabaseReader,
  customerId: number,
): Promise<{ id: number } | undefined> =>
  from
    .selectFrom('booking_failed_mails')
    .select('id')
    .where((eb) => eb.and({ person_id: customerId, state: 'retried' }))
    .executeTakeFirst();

export async function closeFailedMailsOf(tx: BookingTransaction, id: number): Promise<void> {
  await tx
    .updateTable('booking_failed_mails')
    .set({ state: 'closed', address: '' })
    .where((eb) => eb.and({ person_id: id, state: 'failed' }))
    .execute();
}

export const undeliveredAddresses = (
  from: BookingDatabaseReader,
): Promise<Pick<FailedMailTable, 'address' | 'state'>[]> =>
  undeliveredMails(from).select(['address', 'state']).execute();

export const failedMailsOf = (
  from: BookingDatabaseReader,
  id: number,
): Promise<Selectable<FailedMailTable>[]> =>
  from.selectFrom('booking_failed_mails').selectAll().where('person_id', '=', id).execute();
