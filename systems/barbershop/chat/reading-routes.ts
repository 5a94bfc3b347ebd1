import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast/std';
import { firstOf } from '../requests.ts';
import type { ChatParts } from './chat.ts';
import { type Chat, isMember } from './chats.ts';
import { limits } from './limits.ts';
import type { Message } from './messages.ts';
import type { Overview } from './overviews.ts';
import type { Person } from './person.ts';

type Given = string | readonly string[];

interface ReadingQuery {
  readonly Querystring: Readonly<Partial<Record<'id' | 'before' | 'limit' | 'seq' | 'offset', Given>>>;
}

/** Registers the routes for message history and read marks. */
export function readingRoutes(app: FastifyInstance, parts: ChatParts): void {
  const { chats, messages, overviews, readMarks, callers } = parts;

  async function chatOf(caller: Person, given: Given | undefined): Promise<Chat> {
    const chat = await chats.find(numberIn('id', given, { min: 1 }));
    if (chat !== undefined && isMember(chat, caller.id)) return chat;
    throw new HoldfastError('not_found', 'Chat not found.');
  }

  app.get<ReadingQuery>('/chats/messages', async ({ headers, query }) => {
    const caller = await callers.requireUser(headers);
    const before = numberIn('before', query.before, { min: 1, otherwise: limits.seqMax });
    const { historyCount: otherwise, historyCountMax: max } = limits;
    const count = numberIn('limit', query.limit, { min: 1, max, otherwise });
    const chat = await chatOf(caller, query.id);
    return (await messages.before(chat.id, before, count)).map(shownMessage);
  });

  app.get<ReadingQuery>('/chats/overview', async ({ headers, query }) => {
    const caller = await callers.requireUser(headers);
    const offset = numberIn('offset', query.offset, { min: 0, otherwise: 0 });
    return (await overviews.list(caller.id, offset)).map(shownOverview);
  });

  app.put<ReadingQuery>('/chats/read', async ({ headers, query }, reply) => {
    const caller = await callers.requireUser(headers);
    const seq = numberIn('seq', query.seq, { min: 0 });
    const chat = await chatOf(caller, query.id);
    await readMarks.set({ chat, userId: caller.id, seq });
    return reply.code(204).send();
  });
}

interface Range {
  readonly min: number;
  readonly max?: number;
  /** What counts when nothing is given; without it something has to be. */
  readonly otherwise?: number;
}

function numberIn(name: string, given: Given | undefined, { min, max, otherwise }: Range): number {
  if (given === undefined && otherwise !== undefined) return otherwise;
  const text = firstOf(given);
  const number = Number(text);
  if (/^\d{1,10}$/.test(text) && number >= min && number <= (max ?? limits.seqMax)) return number;
  const range = max === undefined ? `from ${min} on` : `from ${min} to ${max}`;
  throw new HoldfastError('invalid_argument', `${name} must be a whole number ${range}.`);
}

const shownMessage = ({ seq, userId, author, text, atMs, clientId }: Message) => ({
  seq,
  user_id: userId,
  author,
  text,
  at: new Date(atMs).toISOString(),
  id: clientId,
});

const shownOverview = ({ chat, other, last, unread }: Overview) => ({
  id: chat.id,
  identifier: chat.identifier,
  with: other ? { id: other.id, first_name: other.firstName, last_name: other.lastName } : null,
  last: last
    ? { seq: chat.lastSeq, user_id: last.userId, text: last.text, at: new Date(last.atMs).toISOString() }
    : null,
  unread,
});
