import { setTimeout } from 'node:timers/promises';
import { doublingMs } from 'holdfast/std';
import type { RecordingChatClient } from './chatter.ts';

/** The maximum delay before a reconnect, which doubles after each failure. */
const reconnectMs = 50;
const reconnectMsMax = 2_000;
/** A message is sent again on a new connection if it is not acknowledged in this time. */
const receiptTimeoutMs = 5_000;

/** Sends a number of messages, retrying each across reconnects until it is acknowledged. */
export class RetryingChatSender {
  readonly #next: (seq: number) => RecordingChatClient;
  readonly heard: RecordingChatClient[] = [];
  #failures = 0;
  #givenUp: Error | undefined;

  constructor(first: RecordingChatClient, next: (seq: number) => RecordingChatClient) {
    this.heard.push(first);
    this.#next = next;
  }

  get messages() {
    return this.heard.flatMap(({ messages }) => messages);
  }

  async say(name: string, count: number, onAcknowledged = async (_count: number) => {}): Promise<void> {
    for (let index = 0; index < count; index++) {
      await this.sayOnce(`${name}-${index}`);
      await onAcknowledged(index + 1);
    }
  }

  /** Resends `id` until it is acknowledged, and so stored once. Resolves to its position in the chat. */
  async sayOnce(id: string, timeoutMs = receiptTimeoutMs): Promise<number> {
    for (;;) {
      const chatter = this.heard.at(-1) as RecordingChatClient;
      await Promise.race([chatter.opened, chatter.closed]);
      if (chatter.socket.readyState === chatter.socket.OPEN) chatter.say(`${id}.`, id);
      const receipt = await chatter.hears(`${id}.`, timeoutMs).catch(() => undefined);
      if (receipt?.seq !== undefined) return receipt.seq;
      // The socket is terminated, because an instance that hangs would never complete a close.
      chatter.socket.terminate();
      await chatter.closed;
      await this.#reconnect();
    }
  }

  /** Receives all messages up to sequence number `seq`, across reconnects. */
  async hearsUpTo(seq: number): Promise<void> {
    while ((this.messages.at(-1)?.seq ?? 0) < seq) {
      const chatter = this.heard.at(-1) as RecordingChatClient;
      const end = await Promise.race([chatter.closed, chatter.reaches(seq)]);
      if (end !== undefined) await this.#reconnect();
    }
  }

  /** Disconnects permanently. All pending waits reject with `why`. */
  giveUp(why: Error): void {
    this.#givenUp = why;
    this.heard.at(-1)?.socket.terminate();
  }

  /**
   * Reconnects with jittered backoff, so that many clients do not keep a restarting server from becoming
   * ready.
   */
  async #reconnect(): Promise<void> {
    const hadJoined = this.heard.at(-1)?.heard.some(({ type }) => type === 'chat_message');
    this.#failures = hadJoined === true ? 0 : this.#failures + 1;
    await setTimeout(Math.random() * doublingMs(reconnectMs, this.#failures, reconnectMsMax));
    if (this.#givenUp !== undefined) throw this.#givenUp;
    const next = this.#next(this.messages.at(-1)?.seq ?? 0);
    this.heard.push(next);
    await Promise.race([next.opened, next.closed]);
  }
}
