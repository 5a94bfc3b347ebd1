import type { AuthenticationRequest } from 'holdfast/api';
import { keyCheck } from 'holdfast/service';
import { abortableSleep } from '../changes/pause.ts';
import { accountForms, fieldProblemsOf } from '../contracts/account-forms.ts';
import { networkOf, spendDailyQuota } from '../quotas.ts';
import { handleStatusRequest, notFoundError, permissionDeniedError, refusalError } from '../responses.ts';
import { labModeCaller } from '../tokens.ts';
import type { SignedInUser } from './accounts.ts';
import type { AuthenContext, AuthenHandlers } from './authen.ts';
import { demoHandlers } from './demo-handlers.ts';
import { deviceHandlers } from './devices.ts';
import { limits } from './limits.ts';
import { linkHandlers } from './link-handlers.ts';
import { isManaged, readShop } from './shop.ts';
import { staffHandlers } from './staff-handlers.ts';
import type { User } from './users.ts';

const openInLab = ['users', 'rate', 'remove', 'check'];

export async function authenticate(
  { headers, operation: { name } }: AuthenticationRequest,
  { state: { identities }, env: { clusterKey } }: AuthenContext,
): Promise<SignedInUser> {
  const isService = name === 'check' && clusterKey !== undefined && keyCheck(clusterKey)(headers);
  const isOpen = isService || (identities.isLab && openInLab.includes(name));
  return isOpen ? { ...labModeCaller, username: '', claims: {} } : identities.identify(headers);
}

export const authenApiHandlers: AuthenHandlers = {
  ...linkHandlers,
  ...staffHandlers,
  ...demoHandlers,
  ...deviceHandlers,
  async signUp(input, { database, state, request, fail }) {
    const { mode } = await readShop(database);
    const { data, error } = accountForms[mode].signUp.safeParse(input);
    if (error) throw fail('invalid', fieldProblemsOf(error));

    if (mode === 'managed') {
      // An attempt with a taken name counts too, because its response may reveal that an address is known.
      const quota = { subject: `sign-up ${networkOf(request)}`, countMax: limits.signUpsPerClientMax };
      await database
        .transaction()
        .execute((tx) => spendDailyQuota(tx, 'authen_quotas', quota, state.nowMs()));
    }

    const { first_name: firstName, last_name: lastName, ...form } = data;
    const userType = form.user_type ?? form.type ?? 'customer';
    const user = await state.accounts.signUp({ ...form, firstName, lastName, userType }, async (tx) => {
      // The owner may have switched the mode while the password was hashed.
      if (userType === 'employee' && (await isManaged(tx))) throw permissionDeniedError();
    });
    if (user === undefined) throw refusalError('username_taken');
    return { detail: 'Successfully registered.' };
  },
  async signIn({ username, password }, { state, request }) {
    const session = await state.accounts.signIn(username, password, networkOf(request));
    if (session === undefined) throw refusalError('wrong_credentials');
    return { user_id: session.user.id, token: session.token };
  },
  refresh: async (_, { state, user }) => ({ user_id: user.id, token: await state.accounts.refresh(user) }),
  async changePassword({ password: from, new_password: to }, { database, state, user, request, fail }) {
    const { mode } = await readShop(database);
    const { error } = accountForms[mode].changePassword.safeParse({ password: from, new_password: to });
    if (error) throw fail('invalid', fieldProblemsOf(error));

    if (!(await state.accounts.changePassword(user, { from, to, address: networkOf(request) })))
      throw refusalError('wrong_credentials');
  },
  signOut: (_, { state, user }) => state.accounts.signOut(user.id),
  async account(_, { state, user }) {
    const stored = await state.users.find(user.id);
    if (stored === undefined) throw notFoundError('User');
    return { username: stored.username };
  },
  deletions: async (_, { state, user }) =>
    (await state.users.deletionsOf(user.id)).map(({ transactionId, erasesAtMs }) => ({
      transaction_id: transactionId,
      erases_at: new Date(erasesAtMs).toISOString(),
    })),

  barbers: async ({ after }, { state }) => (await state.users.list(after, 'employee')).map(shown),
  barbersAlias: (input, context) => authenApiHandlers.barbers(input, context),
  users: async ({ after }, { state }) => (await state.users.list(after)).map(shown),
  async rate({ user_id: id, new_rating: rating }, { database, state: { users }, user, fail }) {
    if (user.userType !== 'admin' && (await isManaged(database))) throw permissionDeniedError();
    const barber = await users.find(id);
    if (barber === undefined) throw notFoundError('User');
    if (id === user.id && barber.userType === 'employee')
      throw fail('refused', undefined, 'You cannot rate yourself.');
    const rated = await users.rate(id, Math.round(rating * 10));
    if (rated === undefined) throw fail('refused', undefined, 'This is invalid transaction.');
    return { message: 'Rating updated successfully.', new_rating: rated.ratingTenths / 10 };
  },
  async remove({ id }, { state: { users, accounts }, user }) {
    if ((await users.find(id)) === undefined) throw notFoundError('User');
    if (user.id !== id && user.userType !== 'admin') throw permissionDeniedError();
    if (!(await accounts.remove(id))) throw notFoundError('User');
  },
  async check({ user_id: id }, { database, state, user: caller }) {
    const user = await state.users.find(id);
    const isAnotherCustomer =
      user?.userType === 'customer' && caller.userType === 'customer' && id !== caller.id;
    if (user === undefined || (isAnotherCustomer && (await isManaged(database))))
      throw notFoundError('User');
    return shown(user);
  },

  status: handleStatusRequest,
  async sleep(_, { database, host, state, signal }) {
    if (await isManaged(database)) throw permissionDeniedError();
    await abortableSleep(host.clock, state.sleepMs, signal);
    return { message: 'You are not supposed to see this message!' };
  },
  keys: (_, { state }) => state.keys.publicKeys,
};

/** Maps a user to all response fields. Each operation sends only those that its output schema names. */
const shown = (user: User) => ({
  id: user.id,
  username: user.username,
  user_type: user.userType,
  first_name: user.firstName,
  last_name: user.lastName,
  rating: (user.ratingTenths / 10).toFixed(1),
});
