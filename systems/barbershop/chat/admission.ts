import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { HoldfastError } from 'holdfast';
import { type IdentityVerifier, invalidCredentialsError } from '../tokens.ts';
import type { ChatUser } from '../user-lookup.ts';
import { type Chat, type ChatRepository, isChatMember } from './chats.ts';
import type { UserDirectory } from './people.ts';
import type { WebSocketTickets } from './tickets.ts';

export interface AdmittedChatMember {
  readonly chat: Chat;
  readonly person: ChatUser;
  /** The client's network address. */
  readonly network: string;
  /** The client already has the messages up to this sequence number. */
  readonly seq: number;
  /** Whether the client wants presence, typing and read events. Older clients do not request them. */
  readonly isLive: boolean;
}

export interface ChatAdmissionDependencies {
  readonly chats: ChatRepository;
  readonly tickets: WebSocketTickets;
  readonly people: UserDirectory;
  readonly identities: IdentityVerifier<ChatUser>;
}

/**
 * Authenticates a member of a chat, by token or by single-use WebSocket ticket. Rejects with the error to
 * send to the client.
 */
export async function admitChatMember(
  parts: ChatAdmissionDependencies,
  identifier: string,
  query: URLSearchParams,
  request: IncomingMessage,
): Promise<AdmittedChatMember> {
  const { headers } = request;
  const ticket = query.get('ticket');
  const chat = await parts.chats.named(identifier);
  const person = await (ticket === null
    ? parts.identities.identify(headers)
    : holderOf(parts, ticket, chat, headers));
  if (chat === undefined || !isChatMember(chat, person.id)) throw unauthorized();
  const after = query.get('after');
  if (after !== null && !/^\d{1,10}$/.test(after)) {
    throw new HoldfastError('invalid_argument', 'after must be the seq of a message.');
  }
  const seq = Math.min(Number(after ?? chat.lastSeq), chat.lastSeq);
  const network = parts.identities.gateways.clientOf(request);
  return { chat, person, network, seq, isLive: query.get('live') === '1' };
}

/** Presenting a ticket consumes it, whatever the outcome. */
async function holderOf(
  { tickets, people }: ChatAdmissionDependencies,
  ticket: string,
  chat: Chat | undefined,
  headers: IncomingHttpHeaders,
): Promise<ChatUser> {
  const holder = await tickets.redeem(ticket);
  if (holder === undefined) throw invalidCredentialsError();
  if (holder.chatId !== chat?.id || !isOwnPage(headers)) throw unauthorized();
  const person = await people.inSession(holder.userId, holder.session);
  if (person === undefined) throw invalidCredentialsError();
  return person;
}

const unauthorized = (): HoldfastError =>
  new HoldfastError('permission_denied', 'This is an unauthorized access attempt.');

/**
 * Checks the `Origin` header, because browsers let any page open a WebSocket to any host (RFC 6455, 10.2).
 */
function isOwnPage({ origin, host, ...headers }: IncomingHttpHeaders): boolean {
  if (origin === undefined) return true;
  const own = String(headers['x-forwarded-host'] ?? host).toLowerCase();
  return URL.canParse(origin) && new URL(origin).host === own;
}
