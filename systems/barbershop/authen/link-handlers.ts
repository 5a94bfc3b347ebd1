import { HoldfastError, type Transaction } from 'holdfast';
import type { OperationRequest } from 'holdfast/api';
import type { Relative } from '../contracts/visits.ts';
import { EmailVerified } from '../events.ts';
import { mailIsOffError } from '../mail/send.ts';
import { mailboxOf, networkOf, spendDailyQuota } from '../quotas.ts';
import { refusalError } from '../responses.ts';
import type { AuthenContext, AuthenHandlers } from './authen.ts';
import { leaveFormerAddress } from './former-addresses.ts';
import { limits } from './limits.ts';
import { addLink, invalidLinkError, requireLink, spendLink, validLinks } from './links.ts';
import type { AuthenTables } from './schema.ts';
import { canSendMail } from './shop-mode.ts';

/** The operations that send a link to a user, and those that use one. */
export const linkHandlers = {
  async readLink({ token }, { database, state }) {
    const { kind, email, user_id: userId } = await requireLink(database, token, state.nowMs());
    const user = userId === null ? undefined : await state.users.find(userId);
    return { kind, email, username: user?.username ?? null };
  },

  async join({ token, first_name: firstName, last_name: lastName, ...form }, context) {
    const { database, state } = context;
    const link = await requireLink(database, token, state.nowMs(), ['setup', 'invitation']);
    const userType = link.kind === 'setup' ? 'admin' : 'employee';

    const user = await state.accounts.signUp(
      { ...form, firstName, lastName, userType },
      async (tx, { id }) => {
        await spendLink(tx, link);
        await tx.updateTable('users').set({ is_approved: 1 }).where('id', '=', id).execute();
      },
    );
    if (user === undefined) throw refusalError('username_taken');
    return sessionOf(user.id, 'password', context);
  },

  async resetPassword({ token, password }, context) {
    const { database, state } = context;
    const link = await requireLink(database, token, state.nowMs(), ['reset']);
    const hash = await state.passwords.hash(password);

    await state.users.changeAll(async (tx, change) => {
      await spendLink(tx, link);
      await change(link.user_id ?? 0, { password: hash });
    });
    await state.revocations.delivered();

    const session = await sessionOf(link.user_id, 'password', context);
    await state.attempts.clear(session.username);
    return session;
  },

  async signInByLink({ token }, context) {
    const { database, state } = context;
    const link = await requireLink(database, token, state.nowMs(), ['sign-in']);
    await database.transaction().execute((tx) => spendLink(tx, link));
    return sessionOf(link.user_id, 'link', context);
  },

  async verifyEmail({ token, staying_ids: stayingIds }, context) {
    const { database, state, user } = context;
    const relatives = await relativesAtFormerAddress(user.id, context);
    const followers = relatives.filter(({ id }) => !stayingIds.includes(id));

    await database.exclusively(async (tx) => {
      const link = await requireLink(tx, token, state.nowMs(), ['email']);
      // Otherwise a guest who opens a stranger's link would give their bookings to that stranger's account.
      if (link.user_id !== user.id) throw refusalError('link_of_another_account');

      const holder = await tx
        .selectFrom('users')
        .select('id')
        .where('email', '=', link.email)
        .executeTakeFirst();
      if (holder !== undefined && holder.id !== user.id) throw refusalError('email_taken');

      await leaveFormerAddress(tx, user.id, link.email, followers);
      // This also ends the password links that went to the former address.
      await tx.deleteFrom('links').where('user_id', '=', user.id).execute();
      await tx.updateTable('users').set({ email: link.email }).where('id', '=', user.id).execute();
      await tx.publish(EmailVerified, { userId: user.id });
    });
  },

  // The response is the same whether or not an account has the address.
  forgotPassword: ({ email }, context) =>
    withMailQuota(email, context, async (tx) => {
      const user = await tx
        .selectFrom('users')
        .select('id')
        .where((eb) => eb.and({ email, is_disabled: 0 }))
        .executeTakeFirst();
      if (user !== undefined)
        await addLink(tx, { kind: 'reset', user_id: user.id, email }, context.state.nowMs());
    }),

  async email(_, { database, state, user }) {
    const stored = await database
      .selectFrom('users')
      .select('email')
      .where('id', '=', user.id)
      .executeTakeFirst();
    const link = await validLinks(database, state.nowMs())
      .where((eb) => eb.and({ kind: 'email', user_id: user.id }))
      .executeTakeFirst();
    return { verified: stored?.email ?? null, pending: link?.email ?? null };
  },

  setEmail: ({ email, language }, context) =>
    withMailQuota(email, context, async (tx) => {
      const { user, state } = context;
      if (language !== undefined)
        await tx.updateTable('users').set({ language }).where('id', '=', user.id).execute();
      await addLink(tx, { kind: 'email', user_id: user.id, email }, state.nowMs());
    }),

  setLanguage: ({ language }, { tx, user }) =>
    tx.updateTable('users').set({ language }).where('id', '=', user.id).execute(),
} satisfies Partial<AuthenHandlers>;

/** Asks booking who else could follow a change of this user's address. Call it before a transaction. */
async function relativesAtFormerAddress(
  userId: number,
  { database, booking }: AuthenContext,
): Promise<Relative[]> {
  const user = await database
    .selectFrom('users')
    .select(['email', 'user_type'])
    .where('id', '=', userId)
    .executeTakeFirst();
  if (!user?.email || user.user_type !== 'customer') return [];

  // Without that list the change would leave them behind, so it is refused, and its link stays valid.
  return booking.relativesOf({ id: userId }).catch((cause: unknown) => {
    throw new HoldfastError('unavailable', 'Bookings cannot be reached: try again in a moment.', { cause });
  });
}

async function withMailQuota(
  email: string,
  context: AuthenContext & { readonly request: OperationRequest },
  work: (tx: Transaction<AuthenTables>) => Promise<unknown>,
): Promise<void> {
  const { database, state, request } = context;
  if (!(await canSendMail(context))) throw mailIsOffError();

  await database.transaction().execute(async (tx) => {
    const quotas = [
      { subject: mailboxOf(email), countMax: limits.mailsPerMailboxMax },
      { subject: networkOf(request), countMax: limits.mailsPerClientMax },
    ];
    for (const quota of quotas) await spendDailyQuota(tx, 'authen_quotas', quota, state.nowMs());
    await work(tx);
  });
}

async function sessionOf(
  userId: number | null,
  proof: 'password' | 'link',
  { state }: AuthenContext,
): Promise<{ user_id: number; username: string; token: string }> {
  const user = await state.users.find(userId ?? 0);
  if (user === undefined || user.isDisabled) throw invalidLinkError();
  return {
    user_id: user.id,
    username: user.username,
    token: await state.accounts.startSession(user, proof),
  };
}
