import { HoldfastError } from 'holdfast';
import { BarberRated } from '../events.ts';
import { refusalError } from '../responses.ts';
import { requireClusterKey } from './admin-route.ts';
import type { AuthenContext, AuthenHandlers } from './authen.ts';
import { otherOwnersOf } from './erasure.ts';
import { isFreshEnough } from './fresh-session.ts';
import { outboxOf } from './link-mails.ts';
import { addLink, forgetMailOf, linkUrlOf, validLinks } from './links.ts';
import { readRoster, readShop } from './shop.ts';
import { switchToManaged } from './shop-mode.ts';

/** The operations of the owner, of the operator's commands, and of the booking service. */
export const staffHandlers = {
  async team(_, context) {
    const { database, config, state } = context;
    const showsUrls = await isFreshEnough(context);
    const { staff } = await readRoster(database);
    const links = await validLinks(database, state.nowMs())
      .where('kind', '=', 'invitation')
      .orderBy('id')
      .execute();
    const invitations = links.map((link) => ({
      ...link,
      url: showsUrls ? linkUrlOf(config, link) : undefined,
      expires_at: new Date(link.expires_at_ms).toISOString(),
    }));
    return { staff, invitations };
  },
  invite: ({ email = null }, context) => issueLink({ kind: 'invitation', email }, context),
  revokeInvitation: ({ id }, { database }) =>
    database.transaction().execute(async (tx) => {
      const { numDeletedRows } = await tx
        .deleteFrom('links')
        .where((eb) => eb.and({ id, kind: 'invitation' }))
        .executeTakeFirst();
      if (numDeletedRows > 0) await forgetMailOf(tx, id);
    }),

  async passwordLink({ id }, context) {
    if ((await context.state.users.find(id)) === undefined) throw refusalError('unknown_user');
    return issueLink({ kind: 'reset', user_id: id }, context);
  },

  async disableBarber({ id }, { state }) {
    await state.users.changeAll((_, change) => change(id, { is_disabled: 1 }));
    await state.revocations.delivered();
  },
  reinstate: ({ id }, { state }) =>
    state.users.changeAll((_, change) => change(id, { is_disabled: 0, is_approved: 1 })),

  async setMode(input, context) {
    if (input.mode === 'managed') await switchToManaged(context, context.user.id, input.keep_barber_ids);
    else await context.database.updateTable('shop').set({ mode: 'open' }).execute();
  },

  undeliveredMails: (_, context) => outboxOf(context).undelivered(),
  resendMail: ({ id }, context) => outboxOf(context).resend(id),
  dismissMail: ({ id }, context) => outboxOf(context).dismiss(id),

  roster: (_, { database }) => readRoster(database),
  mode: async (_, { database }) => (await readShop(database)).mode,
  isLastOwner: async ({ id }, { database }) => (await otherOwnersOf(database, id))?.length === 0,

  async contacts({ ids }, { database }) {
    const users = await database
      .selectFrom('users')
      .select(['id', 'username', 'first_name', 'last_name', 'email', 'language', 'follower_ids'])
      .where('id', 'in', ids)
      .execute();
    return users.map((user) => ({
      ...user,
      name: `${user.first_name} ${user.last_name}`,
      follower_ids: user.follower_ids === null ? undefined : JSON.parse(user.follower_ids),
    }));
  },

  setMeanRating: ({ id, sum, count }, { database }) =>
    database.transaction().execute(async (tx) => {
      const ratingTenths = Math.round((10 * sum) / count);
      // The count only grows, so a call that is late or repeated changes nothing.
      const rated = await tx
        .updateTable('users')
        .set({ rating_tenths: ratingTenths, rating_count: count })
        .where('id', '=', id)
        .where('rating_count', '<', count)
        .returning('user_type')
        .executeTakeFirst();
      if (rated === undefined) return;

      const isOwner = rated.user_type === 'admin';
      await tx.publish(BarberRated, { userId: id, ratingTenths, ...(isOwner && { isOwner }) });
    }),

  async ownerLink({ username }, context) {
    requireClusterKey(context);
    const owners = await ownersOf(context);
    if (owners.length === 0) return { ...(await issueLink({ kind: 'setup' }, context)), username: null };

    const owner = owners.find((each) => username === undefined || each.username === username);
    if (owner === undefined) {
      const names = owners.map((each) => each.username).join(', ');
      throw new HoldfastError('not_found', `${username} is not an owner. Choose one of: ${names}.`);
    }
    return {
      ...(await issueLink({ kind: 'reset', user_id: owner.id }, context)),
      username: owner.username,
    };
  },
} satisfies Partial<AuthenHandlers>;

/** Returns the link that sets up a shop without an owner. It stays the same across restarts. */
export async function pendingSetupUrl(context: AuthenContext): Promise<string | undefined> {
  const { database, config, state } = context;
  if ((await ownersOf(context)).length > 0) return undefined;

  return database.exclusively(async (tx) => {
    const known = await validLinks(tx, state.nowMs()).where('kind', '=', 'setup').executeTakeFirst();
    return linkUrlOf(config, known ?? (await addLink(tx, { kind: 'setup' }, state.nowMs())));
  });
}

export const ownersOf = ({ database }: AuthenContext): Promise<{ id: number; username: string }[]> =>
  database
    .selectFrom('users')
    .select(['id', 'username'])
    .where((eb) => eb.and({ user_type: 'admin', is_disabled: 0 }))
    .orderBy('id')
    .execute();

async function issueLink(
  link: Parameters<typeof addLink>[1],
  { database, config, state }: AuthenContext,
): Promise<{ url: string }> {
  const added = await database.transaction().execute((tx) => addLink(tx, link, state.nowMs()));
  return { url: linkUrlOf(config, added) };
}
