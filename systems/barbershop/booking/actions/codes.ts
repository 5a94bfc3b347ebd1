import { createHmac } from 'node:crypto';
import { Refusal } from '../../contracts/refusals.ts';
import { isDailyQuotaUsedUp, spendDailyQuota } from '../../quotas.ts';
import type { Appointment } from '../core/appointment.ts';
import { limits } from '../limits.ts';
import { requireCustomer } from '../store/customers.ts';
import type { BookingTransaction } from '../store/database.ts';

/**
 * The code derives from the link's token, so a repeated mail has the same one, and a corrected address gets
 * another. A hold without a request key has none, because no browser could prove that it has asked.
 */
export function confirmationCodeOf({ token, requestKey }: Appointment): string | undefined {
  if (token === null || requestKey === null) return undefined;

  const number = createHmac('sha256', token).update('confirmation code').digest().readUIntBE(0, 6);
  return `${number % 10 ** limits.codeDigits}`.padStart(limits.codeDigits, '0');
}

/** Counts a wrong code against the hold's mailbox. The caller must commit, also after a refusal. */
export async function checkConfirmationCode(
  tx: BookingTransaction,
  hold: Appointment,
  code: string,
  nowMs: number,
): Promise<Refusal | undefined> {
  const { mailbox } = await requireCustomer(tx, hold.customerId);
  const quota = { subject: `wrong codes of ${mailbox}`, countMax: limits.wrongCodesPerMailboxMax };
  const isLocked = (): Promise<boolean> => isDailyQuotaUsedUp(tx, 'booking_quotas', quota, nowMs);

  if (await isLocked()) return new Refusal('too_many_codes');
  if (code === confirmationCodeOf(hold)) return undefined;

  await spendDailyQuota(tx, 'booking_quotas', quota, nowMs);
  return new Refusal((await isLocked()) ? 'too_many_codes' : 'wrong_code');
}
