import { MemoryShard } from 'holdfast/cache';
import type { ServiceContext } from 'holdfast/service';
import type { Guard } from 'holdfast/transactions';
import type { UserChangeFollower } from '../changes/follower.ts';
import { userKey } from '../deletion/wire.ts';
import { openIdentities } from '../tokens.ts';
import { withDuplicatedMessages } from './broken.ts';
import { ChangedUsers } from './changed-users.ts';
import { Chats } from './chats.ts';
import { Conversations } from './conversations.ts';
import type { ChatEnvironment } from './environment.ts';
import { MessageWriteBatcher } from './inbox.ts';
import { Messages } from './messages.ts';
import { listOverviews } from './overviews.ts';
import { Peers } from './peers.ts';
import { UserDirectory, userCheckClient } from './people.ts';
import type { Person } from './person.ts';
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

export type ChatStartContext = ServiceContext<Tables> & { readonly guard: Guard<Tables> };

/** The components of an instance. */
export type ChatParts = Awaited<ReturnType<typeof openChat>>;

export async function openChat(context: ChatStartContext, environment: ChatEnvironment) {
  const { host, database, guard } = context;
  // This comes first because it throws if AUTH is invalid.
  const identities = openIdentities(context, {
    claimed: (id): Promise<Person | undefined> => people.find(id),
    holder: ({ id, session }, isDirect) =>
      isDirect ? people.fetchOrFind(id) : people.inSession(id, session),
  });

  const chats = new Chats(database, host.random, guard);
  const tickets = new Tickets(database, host);
  const messages = new Messages(database, host.clock, guard);
  const rooms = new Rooms(messages, context);
  const presence = new Presence(rooms);

  const ownShard = new MemoryShard(host.clock);
  const peers: Peers = new Peers(environment, { rooms, presence, ownShard }, context);
  const readMarks = new ReadMarks(database, ({ chat, userId, seq }) =>
    peers.broadcastLive(chat.id, readFrame(userId, seq)),
  );
  const inbox = new MessageWriteBatcher(messages, host.clock, (chatId, stored) =>
    peers.announce(chatId, stored),
  );

  const changedUsers = new ChangedUsers(database);
  const place = { redis: environment.userCache, shards: peers.shards };
  const isCurrent: ChangedUsers['isCurrent'] = async (person) => {
    await guard.wait([userKey(person.id)]);
    return changedUsers.isCurrent(person);
  };
  const userCache = await openUserCache(place, { isCurrent }, context);
  const people: UserDirectory = new UserDirectory(userCheckClient(context), userCache);

  const sessions = new Sessions(changedUsers);
  let userChanges: UserChangeFollower | undefined;
  const conversations = new Conversations({ inbox, readMarks, rooms, presence, peers, sessions }, context);
  const isDoubling = context.env.broken === 'double-message';
  const join: Conversations['join'] = (connection, admitted) =>
    conversations.join(isDoubling ? withDuplicatedMessages(connection) : connection, admitted);
  const sockets = new Sockets({ chats, tickets, people, identities, join }, context);

  return {
    chats,
    messages,
    listOverviews: (userId: number, offset: number) =>
      listOverviews({ database, people, guard }, userId, offset),
    readMarks,
    tickets,
    people,
    identities,
    peers,
    sockets,
    /** Call this after `start`, because following user changes publishes events. */
    async followUsers() {
      userChanges = await followUsers({ changedUsers, peers, sessions }, context);
    },
    async close() {
      await sockets.close();
      await inbox.close();
      await userChanges?.close();
      userCache.close();
      rooms.close();
      identities.close();
      await peers.close();
    },
  };
}
