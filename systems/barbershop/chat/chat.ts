import { MemoryShard } from 'holdfast/cache';
import type { ServiceContext } from 'holdfast/service';
import type { Guard } from 'holdfast/transactions';
import type { UserChangeFollower } from '../changes/follower.ts';
import { scrubBeforeStop } from '../deletion/scrub.ts';
import { userLockKey } from '../deletion/wire.ts';
import { openIdentityVerifier } from '../tokens.ts';
import { type ChatUser, createGrpcUserLookup } from '../user-lookup.ts';
import { withDuplicateMessageBug } from './broken.ts';
import { UserChangeRepository } from './changed-users.ts';
import { ChatRepository } from './chats.ts';
import { ChatMemberHandler } from './conversations.ts';
import type { ChatEnvironment } from './environment.ts';
import { MessageWriteBatcher } from './inbox.ts';
import { MessageRepository } from './messages.ts';
import { listChatOverviews, type OverviewPage } from './overviews.ts';
import { ChatPeerLinks } from './peers.ts';
import { UserDirectory } from './people.ts';
import { PresenceTracker } from './presence.ts';
import { ChatStorageQuota } from './quota.ts';
import { ReadReceiptStore } from './read-marks.ts';
import { ChatRoomRegistry } from './rooms.ts';
import type { ChatTables } from './schema.ts';
import { EndedSessionDisconnector } from './sessions.ts';
import { ChatSocketServer } from './sockets.ts';
import { WebSocketTickets } from './tickets.ts';
import { openUserCache } from './user-cache/user-cache.ts';
import { followUserChanges } from './user-changes.ts';
import { readReceiptFrame } from './wire.ts';

export type ChatStartContext = ServiceContext<ChatTables> & { readonly guard: Guard<ChatTables> };

/** The components of one instance of the chat service. */
export type ChatComponents = Awaited<ReturnType<typeof createChatComponents>>;

export async function createChatComponents(context: ChatStartContext, environment: ChatEnvironment) {
  const { host, database, guard } = context;
  // This comes first because it throws if AUTH is invalid.
  const identities = openIdentityVerifier(context, {
    claimed: (id): Promise<ChatUser | undefined> => people.find(id),
    holder: ({ id, session }, isDirect) =>
      isDirect ? people.fetchOrFind(id) : people.inSession(id, session),
  });

  const chats = new ChatRepository(database, host.random, guard);
  const tickets = new WebSocketTickets(database, host);
  const messages = new MessageRepository(database, host.clock, guard);
  const quota = new ChatStorageQuota(database, host.clock);
  const rooms = new ChatRoomRegistry(messages, context);
  const presence = new PresenceTracker(rooms);

  const ownShard = new MemoryShard(host.clock);
  const peers: ChatPeerLinks = new ChatPeerLinks(environment, { rooms, presence, ownShard }, context);
  const readMarks = new ReadReceiptStore(database, ({ chat, userId, seq }) =>
    peers.broadcastLive(chat.id, readReceiptFrame(userId, seq)),
  );
  const inbox = new MessageWriteBatcher(messages, host.clock, (chatId, stored) =>
    peers.announce(chatId, stored),
  );

  const changedUsers = new UserChangeRepository(database);
  const place = { redis: environment.userCache, shards: peers.shards };
  const isCurrent = freshnessCheck(changedUsers, guard);
  const userCache = await openUserCache(place, { isCurrent }, context);
  const people: UserDirectory = new UserDirectory(createGrpcUserLookup(context), userCache);

  const sessions = new EndedSessionDisconnector(changedUsers);
  let userChanges: UserChangeFollower | undefined;
  const conversations = new ChatMemberHandler(
    { inbox, quota, readMarks, rooms, presence, peers, sessions },
    context,
  );
  const isDoubling = context.env.broken === 'double-message';
  const join: ChatMemberHandler['join'] = (connection, admitted) =>
    conversations.join(isDoubling ? withDuplicateMessageBug(connection) : connection, admitted);
  const sockets = new ChatSocketServer({ chats, tickets, people, identities, join }, context);

  return {
    chats,
    messages,
    quota,
    listOverviews: (userId: number, page: OverviewPage) =>
      listChatOverviews({ database, people, guard }, userId, page),
    readMarks,
    tickets,
    people,
    identities,
    peers,
    sockets,
    /** Call this after `start`, because following user changes publishes events. */
    async followUsers() {
      userChanges = await followUserChanges({ changedUsers, peers, sessions }, context);
    },
    async close() {
      await sockets.close();
      await inbox.close();
      await userChanges?.close();
      userCache.close();
      rooms.close();
      identities.close();
      await peers.close();
      await scrubBeforeStop(context);
    },
  };
}

/** Checks a cached user, once any prepared deletion of theirs has been decided. */
const freshnessCheck =
  (changedUsers: UserChangeRepository, guard: Guard<ChatTables>): UserChangeRepository['isCurrent'] =>
  async (person) => {
    await guard.wait([userLockKey(person.id)]);
    return changedUsers.isCurrent(person);
  };
