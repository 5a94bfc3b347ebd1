import { newLinkToken } from '../../mail/settings.ts';
import { isHold } from '../core/appointment.ts';
import { WaitingMailJob } from '../jobs.ts';
import { forgetBookingRequestsOf, writeAppointmentsOf } from '../store/appointment-writes.ts';
import { upcomingOfCustomers } from '../store/appointments.ts';
import type { CustomerRow } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';
import { revokeDevices } from '../store/devices.ts';
import { closeFailedMailsOf } from '../store/failed-mails.ts';
import { deleteEntriesOf, entriesOf, updateEntry } from '../store/waiting.ts';
import { enqueueJointMails, enqueueMail } from './changes.ts';
import { type BookingContext, nowMsOf } from './context.ts';

/** Call it once a record has another address. Its links and devices end, and that address gets new links. */
export async function replaceLinks(
  tx: BookingTransaction,
  { id, email }: CustomerRow,
  context: BookingContext,
): Promise<void> {
  await closeFailedMailsOf(tx, id);
  // The earlier links may have reached a stranger.
  await revokeDevices(tx, [id]);
  await writeAppointmentsOf(tx, id, { token: null });
  await forgetBookingRequestsOf(tx, id);

  const entries = await entriesOf(tx, [id]);
  const upcoming = await upcomingOfCustomers(tx, [id], nowMsOf(context));
  for (const hold of upcoming.filter(isHold)) {
    const isOffer = entries.some((entry) => entry.offer_id === hold.id);
    await enqueueMail(tx, hold, isOffer ? 'offer' : 'hold');
  }
  await enqueueJointMails(
    tx,
    upcoming.filter((each) => !isHold(each)),
  );

  // Without an address no offer would arrive.
  if (email === null) return deleteEntriesOf(tx, [id]);
  for (const entry of entries) {
    await updateEntry(tx, entry.id, { token: newLinkToken() });
    await tx.enqueue(WaitingMailJob, { id: entry.id });
  }
}
