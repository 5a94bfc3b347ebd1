import type { AuthenticationRequest, Handlers } from 'holdfast/api';
import { keyCheck, type ServiceContext } from 'holdfast/service';
import { abortableSleep } from '../changes/pause.ts';
import { type AuthenApi, invalidCredentialsMessage } from '../contracts/authen.ts';
import { handleStatusRequest, permissionDeniedError } from '../responses.ts';
import { labModeCaller } from '../tokens.ts';
import type { SignedInUser } from './accounts.ts';
import type { AuthenComponents } from './authen.ts';
import type { User } from './users.ts';

type Context = ServiceContext & { readonly state: AuthenComponents };

const openInLab = ['users', 'rate', 'remove', 'check'];
const unknownUser = 'User not found.';

export async function authenticate(
  { headers, operation: { name } }: AuthenticationRequest,
  { state: { identities }, env: { clusterKey } }: Context,
): Promise<SignedInUser> {
  const isService = name === 'check' && clusterKey !== undefined && keyCheck(clusterKey)(headers);
  const isOpen = isService || (identities.isLab && openInLab.includes(name));
  return isOpen ? { ...labModeCaller, username: '', claims: {} } : identities.identify(headers);
}

export const authenApiHandlers: Handlers<typeof AuthenApi, Context, unknown, SignedInUser> = {
  async signUp({ first_name: firstName, last_name: lastName, ...form }, { state, fail }) {
    const userType = form.user_type ?? form.type ?? 'customer';
    if ((await state.accounts.signUp({ ...form, firstName, lastName, userType })) === undefined)
      throw fail('taken', undefined, 'A user with this username already exists.');
    return { detail: 'Successfully registered.' };
  },
  async signIn({ username, password }, { state, request, fail }) {
    const session = await state.accounts.signIn(username, password, state.gateways.clientOf(request));
    if (session === undefined) throw fail('wrong', undefined, invalidCredentialsMessage);
    return { user_id: session.user.id, token: session.token };
  },
  refresh: async (_, { state, user }) => ({ user_id: user.id, token: await state.accounts.refresh(user) }),
  async changePassword({ password: from, new_password: to }, { state, user, request, fail }) {
    if (
      !(await state.accounts.changePassword(user, { from, to, address: state.gateways.clientOf(request) }))
    )
      throw fail('wrong', undefined, invalidCredentialsMessage);
  },
  signOut: (_, { state, user }) => state.accounts.signOut(user.id),
  deletions: async (_, { state, user }) =>
    (await state.users.deletionsOf(user.id)).map(({ transactionId, erasesAtMs }) => ({
      transaction_id: transactionId,
      erases_at: new Date(erasesAtMs).toISOString(),
    })),

  barbers: async ({ after }, { state }) => (await state.users.list(after, 'employee')).map(shown),
  barbersAlias: (input, context) => authenApiHandlers.barbers(input, context),
  users: async ({ after }, { state }) => (await state.users.list(after)).map(shown),
  async rate({ user_id: id, new_rating: rating }, { state: { users }, user, fail }) {
    const barber = await users.find(id);
    if (barber === undefined) throw fail('not_found', undefined, unknownUser);
    if (id === user.id && barber.userType === 'employee')
      throw fail('refused', undefined, 'You cannot rate yourself.');
    const rated = await users.rate(id, Math.round(rating * 10));
    if (rated === undefined) throw fail('refused', undefined, 'This is invalid transaction.');
    return { message: 'Rating updated successfully.', new_rating: rated.ratingTenths / 10 };
  },
  async remove({ id }, { state: { users, accounts }, user, fail }) {
    if ((await users.find(id)) === undefined) throw fail('not_found', undefined, unknownUser);
    if (user.id !== id && user.userType !== 'admin') throw permissionDeniedError();
    if (!(await accounts.remove(id))) throw fail('not_found', undefined, unknownUser);
  },
  async check({ user_id: id }, { state, fail }) {
    const user = await state.users.find(id);
    if (user === undefined) throw fail('not_found', undefined, unknownUser);
    return shown(user);
  },

  status: handleStatusRequest,
  async sleep(_, { host, state, signal }) {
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
