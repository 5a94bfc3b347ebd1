import type { Link } from 'holdfast/link';
import { limits } from './limits.ts';
import type { ChatRoomRegistry } from './rooms.ts';
import { encodeChatPeerNotification, peerMessageKinds, presenceFrame } from './wire.ts';

/**
 * Tracks who is in a chat, across instances. Instances exchange the full set of present users, not joins and
 * leaves, so only the latest update matters. An instance's set is included as long as that instance is
 * reachable.
 */
export class PresenceTracker {
  readonly #rooms: ChatRoomRegistry;
  /** The users present at each reachable instance, by chat. */
  readonly #elsewhere = new Map<Link, Map<number, readonly number[]>>();
  /** For each link to another instance, the chats whose presence update has not been sent yet. */
  readonly #unsent = new Map<Link, Set<number>>();

  constructor(rooms: ChatRoomRegistry) {
    this.#rooms = rooms;
  }

  /** A user has joined or left on this instance. */
  changed(chatId: number): void {
    for (const [link, unsent] of this.#unsent) {
      unsent.add(chatId);
      this.send(link);
    }
    this.show(chatId);
  }

  /** Sends the presence to the members on this instance. */
  show(chatId: number): void {
    const there = [...this.#elsewhere.values()].flatMap((chats) => chats.get(chatId) ?? []);
    const userIds = new Set([...this.#rooms.usersIn(chatId), ...there]);
    this.#rooms.showPresence(chatId, presenceFrame([...userIds].sort((one, other) => one - other)));
  }

  up(link: Link): void {
    this.#elsewhere.set(link, new Map());
    this.#unsent.set(link, new Set(this.#rooms.chatIds()));
    this.send(link);
  }

  down(link: Link): void {
    const chats = this.#elsewhere.get(link);
    this.#elsewhere.delete(link);
    this.#unsent.delete(link);
    for (const chatId of chats?.keys() ?? []) this.show(chatId);
  }

  receive(link: Link, chatId: number, userIds: readonly number[]): void {
    const chats = this.#elsewhere.get(link);
    if (chats === undefined || (chats.size >= limits.socketsMax && !chats.has(chatId))) return;
    if (userIds.length === 0) chats.delete(chatId);
    else chats.set(chatId, userIds);
    this.show(chatId);
  }

  /**
   * Sends pending presence updates to another instance. Updates held back by backpressure are sent once the
   * link has drained.
   */
  send(link: Link): void {
    const unsent = this.#unsent.get(link);
    for (const chatId of unsent ?? []) {
      const news = encodeChatPeerNotification({ chat: chatId, users: this.#rooms.usersIn(chatId) });
      if (!link.send(peerMessageKinds.present, news)) return;
      unsent?.delete(chatId);
    }
  }
}
