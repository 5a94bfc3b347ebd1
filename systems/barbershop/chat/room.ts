import { encodeMessageBatches } from './batch.ts';
import { limits } from './limits.ts';
import type { ChatMemberConnection } from './member.ts';
import type { Message, MessageRepository } from './messages.ts';

/**
 * The members of one chat that are connected to this instance. Each receives stored messages in database
 * order, after the last one it has, so duplicate or reordered notifications are harmless.
 */
export class ChatRoom {
  readonly members = new Set<ChatMemberConnection>();
  readonly #chatId: number;
  readonly #messages: MessageRepository;
  #isReading = false;
  #hasNews = false;

  constructor(chatId: number, messages: MessageRepository) {
    this.#chatId = chatId;
    this.#messages = messages;
  }

  /**
   * Delivers newly stored messages without reading them back from the database. Returns false if a member has
   * a gap, which `deliver` must then fill.
   */
  take(stored: readonly Message[]): boolean {
    return stored.length > 0 && !this.#isReading && this.#give(stored);
  }

  /** Catches up members that may have missed messages. Concurrent calls share one read at a time. */
  async deliver(): Promise<void> {
    this.#hasNews = true;
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      while (this.#hasNews) {
        this.#hasNews = false;
        if (await this.#deliverSome()) this.#hasNews = true;
      }
    } finally {
      this.#isReading = false;
    }
  }

  /** Delivers one page of messages, and returns whether there may be more. */
  async #deliverSome(): Promise<boolean> {
    const ready = [...this.members].filter(({ isReady }) => isReady);
    if (ready.length === 0) return false;
    const seq = Math.min(...ready.map((member) => member.seq));
    const messages = await this.#messages.after(this.#chatId, seq, limits.messagesReadMax);
    this.#give(messages);
    return messages.length === limits.messagesReadMax;
  }

  /**
   * Delivers the messages, and returns whether all members that are not under backpressure are up to date.
   */
  #give(messages: readonly Message[]): boolean {
    let isComplete = true;
    for (const batch of encodeMessageBatches(messages)) {
      for (const member of this.members) if (!member.deliver(batch)) isComplete = false;
    }
    return isComplete;
  }
}
