import type { Notifications } from 'holdfast/api';
import { LinkShard, type Shard, serveShard } from 'holdfast/cache';
import { currentTraceparent } from 'holdfast/calls';
import type { Timer } from 'holdfast/host';
import { type Link, Links, linkMagic } from 'holdfast/link';
import type { ServiceContext } from 'holdfast/service';
import { authorityOf } from 'holdfast/std';
import { countEvents } from 'holdfast/telemetry';
import type { ChatEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import type { Message } from './messages.ts';
import type { PresenceTracker } from './presence.ts';
import type { ChatRoomRegistry } from './rooms.ts';
import {
  decodeChatPeerNotification,
  encodeChatPeerNotification,
  joinOrLeaveFrame,
  peerMessageKinds,
} from './wire.ts';

/** The only kind of request that chat instances send to each other. */
const cacheRequest = 1;

interface PeerTargets {
  readonly rooms: ChatRoomRegistry;
  readonly presence: PresenceTracker;
  /** This instance's shard of the user cache. */
  readonly ownShard: Shard;
}

type Context = Pick<
  ServiceContext,
  'host' | 'env' | 'discovery' | 'log' | 'meter' | 'acceptConnections' | 'handleMessage'
>;

/**
 * The links to the other chat instances. They carry only notifications of which chat has new messages; the
 * content is in the database. Whenever a notification may have been lost, all chats are checked.
 */
export class ChatPeerLinks {
  /** Each instance's shard of the user cache, by address. */
  readonly shards: ReadonlyMap<string, Shard>;
  readonly #rooms: ChatRoomRegistry;
  readonly #presence: PresenceTracker;
  readonly #context: Context;
  readonly #links: Links | undefined;
  /** The addresses of the other instances, from the environment or from the registry. */
  #listed: readonly string[] = [];
  /** True while the registry does not list this instance, so that new instances may not know of it. */
  #isUnlisted = false;
  #unwatch: (() => void) | undefined;
  /** The links to other instances on which a notification was dropped because of backpressure. */
  readonly #behind = new Set<Link>();
  #timer: Timer | undefined;
  readonly #closing = new AbortController();
  #notifications: Notifications | undefined;

  constructor(
    { address, addresses }: Pick<ChatEnvironment, 'address' | 'addresses'>,
    { rooms, presence, ownShard }: PeerTargets,
    context: Context,
  ) {
    this.#rooms = rooms;
    this.#presence = presence;
    this.#context = context;
    this.shards = new Map([[address ?? 'own', ownShard]]);
    if (address === undefined) return;

    const { host, env, meter } = context;
    const count = countEvents(meter);
    // The cache is shared only if a cluster key is set. Without one, any local process could write an entry
    // that makes a user an admin.
    const isShared = env.clusterKey !== undefined;

    const links = new Links({
      host,
      address,
      session: Buffer.from(host.random.bytes(8)).toString('hex'),
      clusterKey: env.clusterKey,
      listener: {
        up: (link) => {
          presence.up(link);
          void rooms.catchUp();
        },
        down: (link) => {
          this.#behind.delete(link);
          presence.down(link);
          void rooms.catchUp();
        },
        message: (link, kind, payload) => this.#receive(link, kind, payload),
        request(_link, _kind, payload, reply) {
          if (isShared) void serveShard(ownShard, payload, reply);
          else reply.refuse('Start the instances with CLUSTER_KEY to let them share what they know.');
        },
        drained: (link) => {
          if (this.#behind.delete(link))
            this.#send(link, peerMessageKinds.missed, encodeChatPeerNotification({ chat: 0 }));
          presence.send(link);
        },
      },
      observe: (event) => {
        count({ type: 'link', event });
        if (event.type === 'refused' && !event.there) {
          context.log.warn('peer refused', { peer: event.address, error: event.why });
        }
      },
    });
    this.#links = links;
    context.acceptConnections(linkMagic, (connection) => links.accept(connection));
    const connect = (all: readonly string[]): Link[] => {
      this.#listed = all.filter((each) => each !== address).slice(0, limits.peersMax);
      return this.#listed.map((each) => links.connect(each));
    };
    // Instances share the cache only if their addresses are a fixed list. Otherwise it is in Redis, or each
    // instance has its own.
    const others = connect(addresses).map(
      (link) => [link.address, new LinkShard(link, cacheRequest, host.clock)] as const,
    );
    if (addresses.length === 0) this.#followRegistry(address, connect);
    if (isShared) this.shards = new Map([...this.shards, ...others]);
    this.#pollPeriodically();
  }

  #followRegistry(ownAddress: string, connect: (all: readonly string[]) => unknown): void {
    this.#isUnlisted = true;
    this.#unwatch = this.#context.discovery.watch('chat', (view) => {
      if (view.status !== 'known') return;

      const all = view.instances.map(authorityOf);
      this.#isUnlisted = !all.includes(ownAddress);
      connect(all);
    });
  }

  /** Exchanges news of messages with copies of `holdfast serve`, which have no links to each other. */
  async relayThrough(notifications: Notifications): Promise<void> {
    this.#notifications = notifications;
    for await (const _ of notifications.watch('messages', this.#closing.signal))
      await this.#rooms.catchUp();
  }

  /** Notifies the members on all instances of newly stored messages. */
  announce(chatId: number, stored: readonly Message[]): void {
    this.#rooms.take(chatId, stored);
    this.#notifications?.notify('messages');
    if (this.#links === undefined) return;
    this.#broadcast(
      peerMessageKinds.news,
      encodeChatPeerNotification({ chat: chatId, trace: currentTraceparent() }),
    );
  }

  notice(chatId: number, text: string): void {
    this.#rooms.send(chatId, joinOrLeaveFrame(text));
    this.#broadcast(peerMessageKinds.notice, encodeChatPeerNotification({ chat: chatId, text }));
  }

  /**
   * Sends a frame to the members whose clients have asked for live events (presence, typing and read marks),
   * except the user who caused it.
   */
  broadcastLive(chatId: number, frame: Buffer, causeId?: number): void {
    this.#rooms.broadcastLive(chatId, frame, causeId);
    this.#broadcast(
      peerMessageKinds.live,
      encodeChatPeerNotification({ chat: chatId, text: String(frame), user: causeId }),
    );
  }

  chatDeleted(chatId: number): void {
    this.#rooms.end(chatId);
    this.#broadcast(peerMessageKinds.deleted, encodeChatPeerNotification({ chat: chatId }));
  }

  close(): Promise<void> {
    this.#closing.abort();
    this.#timer?.cancel();
    this.#unwatch?.();
    return new Promise((resolve) => {
      if (this.#links === undefined) resolve();
      else this.#links.close(resolve);
    });
  }

  #broadcast(kind: number, payload: Uint8Array): void {
    for (const link of this.#links?.links() ?? []) this.#send(link, kind, payload);
  }

  /**
   * A notification to a peer that is down is dropped, because the peer checks all chats when it reconnects.
   */
  #send(link: Link, kind: number, payload: Uint8Array): void {
    if (!link.send(kind, payload) && link.peer !== undefined) this.#behind.add(link);
  }

  #receive(link: Link, kind: number, payload: Uint8Array): void {
    const news = decodeChatPeerNotification(payload);
    if (news === undefined) return;
    const { chat, text = '', user, users = [], trace: traceparent } = news;
    if (kind === peerMessageKinds.news) {
      const message = { name: 'chat news', traceparent };
      void this.#context.handleMessage(message, () => this.#rooms.deliver(chat));
    }
    if (kind === peerMessageKinds.notice) this.#rooms.send(chat, joinOrLeaveFrame(text));
    if (kind === peerMessageKinds.live) this.#rooms.broadcastLive(chat, Buffer.from(text), user);
    if (kind === peerMessageKinds.present) this.#presence.receive(link, chat, users);
    if (kind === peerMessageKinds.deleted) this.#rooms.end(chat);
    if (kind === peerMessageKinds.missed) void this.#rooms.catchUp();
  }

  /** Polls, because an unreachable instance may still store messages without notifying this one. */
  #pollPeriodically(): void {
    this.#timer = this.#context.host.clock.setTimer(limits.catchUpMs, () => {
      const down = [...(this.#links?.links() ?? [])].filter(({ peer }) => peer === undefined);
      if (down.length > 0 || this.#isUnlisted) void this.#rooms.catchUp();
      for (const link of down) if (!this.#listed.includes(link.address)) link.close();
      this.#pollPeriodically();
    });
  }
}
