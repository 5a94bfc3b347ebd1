import { ApiError } from 'holdfast';
import type { AuthenticationRequest, Handlers, OperationRequest } from 'holdfast/api';
import type { ChatApi } from '../contracts/chat.ts';
import { networkOf } from '../quotas.ts';
import { handleStatusRequest, notFoundError, ownAddressOf, permissionDeniedError } from '../responses.ts';
import { type AuthenticatedCaller, isUnauthenticatedError, labModeCaller } from '../tokens.ts';
import type { ChatUser } from '../user-lookup.ts';
import type { ChatComponents } from './chat.ts';
import { type Chat, isChatMember } from './chats.ts';
import { limits } from './limits.ts';

type Context = { readonly name: string; readonly state: ChatComponents };

const openInLab = ['all', 'connect', 'remove'];

export async function authenticate(
  { headers, operation }: AuthenticationRequest,
  { state: { identities } }: Context,
): Promise<AuthenticatedCaller> {
  if (identities.isLab && openInLab.includes(operation.name)) return identities.admitLabCaller();
  return identities.identify(headers).catch((error: unknown) => {
    throw identities.isLab && isUnauthenticatedError(error) ? permissionDeniedError() : error;
  });
}

export const chatApiHandlers: Handlers<typeof ChatApi, Context, unknown, AuthenticatedCaller> = {
  async start({ employee_id: id }, { state: { people, chats, quota }, user, request, fail }) {
    // Bypasses the cache, so that no chat is started with a deleted user.
    const employee = await people.fetch(id);
    if (employee !== undefined && !takesChats(employee))
      throw fail('not_found', undefined, 'This is invalid transaction.');
    if (quota.appliesTo(user)) await quota.spend(user.id, networkOf(request), limits.chatCostBytes);
    const chat = employee && (await chats.start(user.id, id));
    if (chat === undefined) throw notFoundError('User');
    return connectionTo(chat, request);
  },
  mine: async ({ after }, { state, user }) => (await state.chats.list(after, user.id)).map(shown),
  all: async ({ after }, { state }) => (await state.chats.list(after)).map(shown),
  async connect({ id }, { state, user, request }) {
    const chat = await state.chats.find(id);
    return chat && (user === labModeCaller || isChatMember(chat, user.id))
      ? [connectionTo(chat, request)]
      : [];
  },
  async ticket({ id }, { state, user, response }) {
    const { id: chatId } = await chatOf(user, id, state);
    response.header('cache-control', 'no-store');
    return { ticket: await state.tickets.issue({ chatId, userId: user.id, session: user.session }) };
  },
  async remove({ id }, { state, user }) {
    if (user.userType !== 'admin') await chatOf(user, id, state);
    else if ((await state.chats.find(id)) === undefined) throw noSuchChat();
    if (!(await state.chats.remove(id))) throw noSuchChat();
    state.peers.chatDeleted(id);
  },
  overview: async (page, { state, user }) =>
    (await state.listOverviews(user.id, page)).map(({ chat, other, last, unread }) => ({
      ...chat,
      with: other ? { id: other.id, first_name: other.firstName, last_name: other.lastName } : null,
      last: last ? { seq: last.seq, user_id: last.userId, text: last.text, at: timeOf(last) } : null,
      unread,
    })),
  async messages({ id, before, limit }, { state, user }) {
    await chatOf(user, id, state);
    const messages = await state.messages.before(id, before, limit);
    return messages.map((each) => ({ ...each, user_id: each.userId, at: timeOf(each), id: each.clientId }));
  },
  async markRead({ id, seq }, { state, user }) {
    await state.readMarks.set({ chat: await chatOf(user, id, state), userId: user.id, seq });
  },
  status: handleStatusRequest,
};

/** The owner of a managed shop may cut hair too. */
const takesChats = ({ userType, shopMode }: ChatUser): boolean =>
  userType === 'employee' || (userType === 'admin' && shopMode === 'managed');

/** The existence of a chat is not revealed to a non-member. */
async function chatOf(user: AuthenticatedCaller, id: number, { chats }: ChatComponents): Promise<Chat> {
  const chat = await chats.find(id);
  if (chat === undefined || !isChatMember(chat, user.id)) throw noSuchChat();
  return chat;
}

const noSuchChat = (): ApiError => new ApiError('not_found', undefined, 'Chat not found.');
const timeOf = ({ atMs }: { readonly atMs: number }): string => new Date(atMs).toISOString();
const shown = (chat: Chat) => ({ ...chat, customer_id: chat.customerId, employee_id: chat.employeeId });

/**
 * The URL points to the gateway that received the request, or to this instance if the request did not pass
 * through a gateway.
 */
function connectionTo({ identifier }: Chat, request: OperationRequest) {
  const {
    host = ownAddressOf(request),
    'x-forwarded-host': outside,
    'x-forwarded-proto': proto,
  } = request.headers;
  const base =
    outside === undefined ? `ws://${host}` : `${proto === 'https' ? 'wss' : 'ws'}://${outside}/chat`;
  return { connect_url: `${base}/chat/${identifier}` };
}
