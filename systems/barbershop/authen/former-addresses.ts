import { defineJob, type Transaction } from 'holdfast';
import { z } from 'zod';
import type { Relative } from '../contracts/visits.ts';
import { loadMessages } from '../languages/files.ts';
import type { Composition } from '../mail/outbox.ts';
import { pageLink } from '../mail/settings.ts';
import type { AuthenContext } from './authen.ts';
import type { AuthenTables } from './schema.ts';
import { canSendMail } from './shop-mode.ts';

export const FormerAddressMailJob = defineJob('mail-former-address', z.object({ formerId: z.int() }));

/**
 * Call it before a user's address changes. It records who follows, for booking to move them. The former
 * address is kept until its mail has been sent.
 */
export async function leaveFormerAddress(
  tx: Transaction<AuthenTables>,
  userId: number,
  newEmail: string | null,
  followers: readonly Relative[],
): Promise<void> {
  const user = await tx.selectFrom('users').select('email').where('id', '=', userId).executeTakeFirst();
  if (!user?.email || user.email === newEmail) return;

  await tx
    .updateTable('users')
    .set({ follower_ids: JSON.stringify(followers.map(({ id }) => id)) })
    .where('id', '=', userId)
    .execute();

  const names = followers.map(({ name }) => name);
  const { id } = await tx
    .insertInto('former_addresses')
    .values({ user_id: userId, email: user.email, follower_names: JSON.stringify(names) })
    .returning('id')
    .executeTakeFirstOrThrow();
  await tx.enqueue(FormerAddressMailJob, { formerId: id });
}

export async function composeFormerAddressMail(
  id: number,
  jobId: string,
  context: AuthenContext,
): Promise<Composition> {
  const { database, config, booking } = context;
  const forget = async (): Promise<void> => {
    await database.deleteFrom('former_addresses').where('id', '=', id).execute();
  };
  if (!(await canSendMail(context))) await forget();

  const former = await database
    .selectFrom('former_addresses')
    .innerJoin('users', 'users.id', 'user_id')
    .select(['user_id', 'former_addresses.email', 'follower_names', 'language'])
    .where('former_addresses.id', '=', id)
    .executeTakeFirst();
  if (former === undefined) return 'superseded';

  const shop = await booking.shop();
  const messages = await loadMessages(former.language, shop.settings);
  const { t } = messages;
  const followerNames: string[] = JSON.parse(former.follower_names);
  const names = new Intl.ListFormat(messages.locale).format(followerNames);
  return {
    id: jobId,
    personId: former.user_id,
    shop,
    messages,
    to: former.email,
    subject: t('Your email address was changed'),
    paragraphs: [
      t('Your account now has another address, and this one gets no more of its mails.'),
      ...(names === '' ? [] : [t('The bookings for {names} have moved with it.', { names })]),
      t('If that was not you, sign in, correct the address and change your password, or contact the shop.'),
    ],
    action: { label: t('Go to the shop'), url: pageLink(config, '/account') },
    afterwards: forget,
  };
}
