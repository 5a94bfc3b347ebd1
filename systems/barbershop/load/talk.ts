import { setTimeout } from 'node:timers/promises';
import { RecordingChatClient } from './chatter.ts';
import { type ChatDeliveryViolations, findChatDeliveryViolations } from './flaws.ts';
import type { LoadTestUser } from './guests.ts';
import { RetryingChatSender } from './persistent.ts';

const finishMaxMs = 120_000;

export interface ChatClientsOptions {
  /** The chat's WebSocket URL. */
  readonly url: string;
  /** The users, each of whom sends on all of their connections. */
  readonly guests: readonly LoadTestUser[];
  readonly connectionsEach: number;
  /** Pause between an acknowledgement and the next message. */
  readonly restMs: number;
  /** A message that is not acknowledged within this time is resent on a new connection. */
  readonly receiptMs: number;
  readonly onSent: (sent: SentMessage) => void;
}

/** A message that was acknowledged or finally abandoned. */
export interface SentMessage {
  readonly by: string;
  readonly id: string;
  /** When the message was first sent, by `performance.now()`. */
  readonly startMs: number;
  readonly isAcknowledged: boolean;
}

interface Speaker {
  readonly name: string;
  readonly persistent: RetryingChatSender;
}

/** The clients of one chat. They send messages until it ends, and reconnect when they are disconnected. */
export class ChatClients {
  readonly guests: readonly LoadTestUser[];
  readonly #options: ChatClientsOptions;
  readonly #speakers: readonly Speaker[];
  readonly #running: Promise<unknown>;
  /** The position in the chat of each acknowledged message, by its id. */
  readonly #places = new Map<string, number>();
  #isOver = false;

  constructor(options: ChatClientsOptions) {
    const { url, guests, connectionsEach } = options;
    this.guests = guests;
    this.#options = options;
    this.#speakers = guests.flatMap(({ name, headers }) => {
      const from = (seq: number): RecordingChatClient =>
        new RecordingChatClient(`${url}?after=${seq}`, headers);
      const enter = (_: unknown, at: number): Speaker => ({
        name: `${name}-${at}`,
        persistent: new RetryingChatSender(from(0), from),
      });
      return Array.from({ length: connectionsEach }, enter);
    });
    this.#running = Promise.all(this.#speakers.map((speaker) => this.#talk(speaker)));
  }

  /** Resolves when every client has received every message and left. Rejects at the timeout. */
  async finish(withinMs = finishMaxMs): Promise<ChatDeliveryViolations> {
    const giveUp = (): void => {
      const why = new Error(`The chat did not respond within ${withinMs / 1_000} s of the end.`);
      for (const { persistent } of this.#speakers) persistent.giveUp(why);
    };
    const timer = globalThis.setTimeout(giveUp, withinMs);
    try {
      return await this.#receiveAll();
    } finally {
      clearTimeout(timer);
      giveUp();
    }
  }

  async #receiveAll(): Promise<ChatDeliveryViolations> {
    this.#isOver = true;
    await this.#running;
    const members = this.#speakers.map(({ persistent }) => persistent);
    // A final message marks the end, because every earlier message has a position before it.
    const last = (await members[0]?.sayOnce('good-bye', this.#options.receiptMs)) ?? 0;
    await Promise.all(members.map((member) => member.hearsUpTo(last)));
    await Promise.all(members.map(({ heard }) => heard.at(-1)?.leave()));
    const heard = this.#speakers.map(({ name, persistent }) => ({
      name,
      messages: persistent.messages.map(({ seq, id }) => `${seq} ${id}`),
    }));
    return findChatDeliveryViolations(this.#places, heard);
  }

  async #talk({ name, persistent }: Speaker): Promise<void> {
    const { restMs, receiptMs, onSent } = this.#options;
    for (let count = 0; !this.#isOver; count++) {
      const startMs = performance.now();
      const id = `${name}.${count}`;
      const place = await persistent.sayOnce(id, receiptMs).catch(() => undefined);
      if (place !== undefined) this.#places.set(id, place);
      onSent({ by: name, id, startMs, isAcknowledged: place !== undefined });
      await setTimeout(restMs);
    }
  }
}
