import type { FastifyInstance } from 'fastify';
import { MemoryShard } from 'holdfast/cache';
import { Gateways } from 'holdfast/identity';
import { isLabMode, type ServiceContext } from 'holdfast/service';
import { openParticipant } from 'holdfast/transactions';
import { logged } from '../deletion/logged.ts';
import { userKey } from '../deletion/wire.ts';
import { Admission } from './admission.ts';
import { committingEarly, doubling } from './broken.ts';
import { Callers } from './callers.ts';
import { ChangedUsers } from './changed-users.ts';
import { Chats } from './chats.ts';
import { Conversations } from './conversations.ts';
import { deletionActions } from './deletion.ts';
import type { ChatEnvironment } from './environment.ts';
import { Inbox } from './inbox.ts';
import { Messages } from './messages.ts';
import { noticeAction } from './notices.ts';
import { Overviews } from './overviews.ts';
import { Peers } from './peers.ts';
import { checkAt, People } from './people.ts';
import { Presence } from './presence.ts';
import { ReadMarks } from './read-marks.ts';
import { Rooms } from './rooms.ts';
import type { Tables } from './schema.ts';
import { Sessions } from './sessions.ts';
import { Sockets } from './sockets.ts';
import { Tickets } from './tickets.ts';
import { openUserCache } from './user-cache/user-cache.ts';
import { followUsers } from './user-changes.ts';
import { readFrame } from './wire.ts';

/** The components of an instance. */
export interface ChatParts {
  readonly chats: Chats;
  readonly messages: Messages;
  readonly overviews: Overviews;
  readonly readMarks: ReadMarks;
  readonly tickets: Tickets;
  readonly people: People;
  readonly callers: Callers;
  readonly peers: Peers;
  readonly sockets: Sockets;
  close(): Promise<void>;
}

export async function openChat(
  app: FastifyInstance,
  environment: ChatEnvironment,
  context: ServiceContext<Tables>,
): Promise<ChatParts> {
  const { host, database } = context;
  // First, as it throws for a wrong AUTH.
  isLabMode(context.env);
  const deletions = logged(
    deletionActions((chatId) => peers.chatDeleted(chatId)),
    context.log,
  );
  const guard = await openParticipant(app, context, {
    ...deletions,
    ...(context.env.broken === 'early-commit' && {
      'delete-account': committingEarly(deletions['delete-account']),
    }),
    'post-notice': noticeAction(host, (chatId) => peers.announce(chatId, [])),
  });
  const gateways = new Gateways(context);
  const chats = new Chats(database, host.random, guard);
  const tickets = new Tickets(database, host);
  const messages = new Messages(database, host.clock, guard);
  const rooms = new Rooms(messages, context);
  const presence = new Presence(rooms);
  const ownShard = new MemoryShard(host.clock);
  const peers: Peers = new Peers(environment, { rooms, presence, ownShard }, context);
  const readMarks = new ReadMarks(database, ({ chat, userId, seq }) =>
    peers.tellLive(chat.id, readFrame(userId, seq)),
  );
  const inbox = new Inbox(messages, host.clock, (chatId, stored) => peers.announce(chatId, stored));
  const changedUsers = new ChangedUsers(database);
  const place = { redis: environment.userCache, shards: peers.shards };
  const isCurrent: ChangedUsers['isCurrent'] = async (person) => {
    await guard.wait([userKey(person.id)]);
    return changedUsers.isCurrent(person);
  };
  const userCache = await openUserCache(place, { isCurrent }, context);
  const people = new People(checkAt(context), userCache);
  const callers = new Callers({ people, gateways }, context);
  const sessions = new Sessions(changedUsers);
  const userChanges = await followUsers({ changedUsers, peers, sessions }, context);
  const conversations = new Conversations({ inbox, readMarks, rooms, presence, peers, sessions }, context);
  const admission = new Admission({ chats, tickets, people, callers });
  const isDoubling = context.env.broken === 'double-message';
  const join: Conversations['join'] = (connection, admitted) =>
    conversations.join(isDoubling ? doubling(connection) : connection, admitted);
  const sockets = new Sockets({ admission, join }, context);
  return {
    chats,
    messages,
    overviews: new Overviews(database, people, guard),
    readMarks,
    tickets,
    people,
    callers,
    peers,
    sockets,
    async close() {
      await sockets.close();
      await inbox.close();
      await userChanges.close();
      userCache.close();
      rooms.close();
      gateways.close();
      await peers.close();
    },
  };
}
