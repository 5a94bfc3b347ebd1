import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast/std';
import { firstOf, idIn, placeOf } from '../requests.ts';
import { notAllowed } from './callers.ts';
import type { ChatParts } from './chat.ts';
import { type Chat, isMember } from './chats.ts';
import type { Person } from './person.ts';

interface IdQuery {
  readonly Querystring: { readonly id?: string | readonly string[] };
}

interface ListQuery {
  readonly Querystring: { readonly after?: string | readonly string[] };
}

/** Registers the routes that start, list and delete chats. Messages go over WebSockets. */
export function chatRoutes(app: FastifyInstance, parts: ChatParts): void {
  const { chats, callers, people, tickets, peers } = parts;

  app.post<{ Querystring: { readonly employee_id?: string | readonly string[] } }>(
    '/chats/start',
    async ({ headers, query, raw }, reply) => {
      const caller = await callers.requireUser(headers);
      if (caller.userType !== 'customer') throw notAllowed();
      const given = firstOf(query.employee_id);
      if (given === '') throw invalid('employee_id is required in query parameters.');
      if (!/^[+-]?\d+$/.test(given)) throw invalid('employee_id must be an integer.');
      // Bypasses the cache, so that no chat is started with a deleted user.
      const employee = await people.ask(idIn(given) ?? 0);
      if (employee === undefined) throw notFound('User not found.');
      if (employee.userType !== 'employee') throw notFound('This is invalid transaction.');
      const chat = await chats.start(caller.id, employee.id);
      if (chat === undefined) throw notFound('User not found.');
      return reply.code(201).send({ connect_url: connectUrl(raw, chat.identifier) });
    },
  );

  app.get<ListQuery>('/chats/list/my', async ({ headers, query }) => {
    const { id } = await callers.requireUser(headers);
    return (await chats.list(afterIn(query.after), id)).map(shownAs);
  });

  app.get<ListQuery>('/chats/list/all', async ({ headers, query }) => {
    if (!isAdmin(await callers.requireUserOutsideLab(headers))) throw notAllowed();
    return (await chats.list(afterIn(query.after))).map(shownAs);
  });

  app.get<IdQuery>('/chats/connect', async ({ headers, query, raw }) => {
    const caller = await callers.requireUserOutsideLab(headers);
    const chat = await chats.find(idIn(firstOf(query.id)) ?? 0);
    if (chat === undefined || (caller !== undefined && !isMember(chat, caller.id))) return [];
    return [{ connect_url: connectUrl(raw, chat.identifier) }];
  });

  app.post<IdQuery>('/chats/ticket', async ({ headers, query }, reply) => {
    const { id: userId, session } = await callers.requireUser(headers);
    const chat = await chats.find(idIn(firstOf(query.id)) ?? 0);
    if (chat === undefined || !isMember(chat, userId)) throw notFound('Chat not found.');
    const ticket = await tickets.issue({ chatId: chat.id, userId, session });
    return reply.code(201).header('cache-control', 'no-store').send({ ticket });
  });

  app.delete<{ Params: { id: string } }>('/chats/delete/:id', async ({ headers, params }, reply) => {
    const caller = await callers.requireUserOutsideLab(headers);
    const chat = await chats.find(idIn(params.id) ?? 0);
    // The existence of a chat is not revealed to a non-member.
    const isTheirs = chat !== undefined && (isAdmin(caller) || isMember(chat, caller?.id ?? 0));
    if (!isTheirs || !(await chats.remove(chat.id))) throw notFound('Chat not found.');
    peers.chatDeleted(chat.id);
    return reply.code(204).send();
  });

  app.get('/utilities/status', ({ raw }, reply) => {
    const message = `The instance of chatService running on ${placeOf(raw.socket)} is alive!`;
    return reply.code(202).send({ message });
  });
}

/** Lab mode has no caller and allows everything. */
const isAdmin = (caller: Person | undefined): boolean =>
  caller === undefined || caller.userType === 'admin';

const shownAs = ({ id, customerId, employeeId, identifier }: Chat) => ({
  id,
  customer_id: customerId,
  employee_id: employeeId,
  identifier,
});

/** Returns the URL at the gateway that received the request, or at this instance if there was none. */
function connectUrl({ headers, socket }: IncomingMessage, identifier: string): string {
  const outside = headers['x-forwarded-host'];
  if (outside === undefined) return `ws://${headers.host ?? placeOf(socket)}/chat/${identifier}`;
  const scheme = headers['x-forwarded-proto'] === 'https' ? 'wss' : 'ws';
  return `${scheme}://${outside}/chat/chat/${identifier}`;
}

function afterIn(given: string | readonly string[] | undefined): number {
  if (given === undefined) return 0;
  const id = idIn(firstOf(given));
  if (id !== undefined) return id;
  throw invalid('after must be the id of a chat.');
}

const invalid = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);
const notFound = (text: string): HoldfastError => new HoldfastError('not_found', text);
