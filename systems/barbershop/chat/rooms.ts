import type { ServiceContext } from 'holdfast/service';
import { limits } from './limits.ts';
import type { ChatMemberConnection } from './member.ts';
import type { Message, MessageRepository } from './messages.ts';
import { ChatRoom } from './room.ts';
import { errorFrame, webSocketCloseCodes } from './wire.ts';

/** The chats that have a member on this instance. */
export class ChatRoomRegistry {
  readonly #messages: MessageRepository;
  readonly #context: Pick<ServiceContext, 'host' | 'log'>;
  readonly #rooms = new Map<number, ChatRoom>();
  #hasMissed = false;
  #isCatchingUp = false;
  #isClosed = false;

  constructor(messages: MessageRepository, context: Pick<ServiceContext, 'host' | 'log'>) {
    this.#messages = messages;
    this.#context = context;
  }

  join(chatId: number, member: ChatMemberConnection): void {
    const room = this.#rooms.get(chatId) ?? new ChatRoom(chatId, this.#messages);
    this.#rooms.set(chatId, room);
    room.members.add(member);
    void this.deliver(chatId, true);
  }

  leave(chatId: number, member: ChatMemberConnection): void {
    const room = this.#rooms.get(chatId);
    room?.members.delete(member);
    if (room?.members.size === 0) this.#rooms.delete(chatId);
  }

  /** Delivers messages that this instance has just stored. */
  take(chatId: number, stored: readonly Message[]): void {
    if (this.#rooms.get(chatId)?.take(stored) === false) void this.deliver(chatId);
  }

  send(chatId: number, frame: Buffer): void {
    for (const member of this.#rooms.get(chatId)?.members ?? []) member.say(frame);
  }

  /**
   * Sends a frame only to the members whose clients have asked for live events (presence, typing and read
   * marks), except the user who caused it.
   */
  broadcastLive(chatId: number, frame: Buffer, causeId?: number): void {
    for (const member of this.#rooms.get(chatId)?.members ?? []) {
      if (member.isLive && member.userId !== causeId) member.say(frame);
    }
  }

  showPresence(chatId: number, frame: Buffer): void {
    for (const member of this.#rooms.get(chatId)?.members ?? []) member.showPresence(frame);
  }

  usersIn(chatId: number): readonly number[] {
    const members = [...(this.#rooms.get(chatId)?.members ?? [])];
    return [...new Set(members.map(({ userId }) => userId))];
  }

  chatIds(): Iterable<number> {
    return this.#rooms.keys();
  }

  /** Closes the connections of a deleted chat. */
  end(chatId: number): void {
    this.send(chatId, errorFrame('This chat was deleted.'));
    for (const member of this.#rooms.get(chatId)?.members ?? []) {
      member.close(webSocketCloseCodes.chatDeleted, 'This chat was deleted.');
    }
  }

  /** Checks all rooms in turn, because a notification may have been lost. */
  async catchUp(): Promise<void> {
    this.#hasMissed = true;
    if (this.#isCatchingUp) return;
    this.#isCatchingUp = true;
    // Repeat if another notification was lost during the pass, because it may be for a room that was already
    // checked.
    while (this.#hasMissed) {
      this.#hasMissed = false;
      for (const chatId of [...this.#rooms.keys()]) await this.deliver(chatId, true);
    }
    this.#isCatchingUp = false;
  }

  /** Stops all database reads. */
  close(): void {
    this.#isClosed = true;
  }

  /**
   * Reads and delivers new messages. `mayBeGone` means that this instance may have missed the chat's
   * deletion.
   */
  async deliver(chatId: number, mayBeGone = false): Promise<void> {
    const { host, log } = this.#context;
    if (this.#isClosed) return;
    try {
      if (mayBeGone && !(await this.#messages.isChatThere(chatId))) this.end(chatId);
      await this.#rooms.get(chatId)?.deliver();
    } catch (error) {
      if (this.#isClosed) return;
      log.warn({ chat: chatId, status: 'messages wait in the database', error });
      host.clock.setTimer(limits.retryMs, () => void this.deliver(chatId, mayBeGone));
    }
  }
}
