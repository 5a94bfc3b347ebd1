import type { ServiceContext } from 'holdfast/service';
import { limits } from '../limits.ts';
import type { ChangedUser } from './changed-user.ts';
import { abortableSleep } from './pause.ts';

export interface UserChangeFollowerOptions {
  /** The name of the consumer, for the log. */
  readonly follower: string;
  /** The feed position of the last change that the consumer already has. */
  readonly after: number;
  /** Long-polls for the next changes, in order. Resolves to an empty list if none occurs for a while. */
  readonly next: (after: number, signal: AbortSignal) => Promise<readonly ChangedUser[]>;
  /** Delivers changes. After a failure it is called again, with the same changes or newer ones. */
  readonly take: (changed: readonly ChangedUser[]) => Promise<void>;
}

/**
 * Delivers every user change to a consumer. It resumes after the last accepted change, so none is lost if
 * either side is down for a while.
 */
export class UserChangeFollower {
  readonly #following: UserChangeFollowerOptions;
  readonly #context: Pick<ServiceContext, 'host' | 'log'>;
  readonly #closing = new AbortController();
  readonly #over: Promise<void>;
  #after: number;
  /** The number of consecutive failures. */
  #failures = 0;
  #turn = Promise.withResolvers<void>();

  constructor(following: UserChangeFollowerOptions, context: Pick<ServiceContext, 'host' | 'log'>) {
    this.#following = following;
    this.#context = context;
    this.#after = following.after;
    this.#over = this.#follow();
  }

  /**
   * Resolves when the change at feed position `at` has been delivered, or at once while delivery is failing.
   */
  async hasReceived(at: number): Promise<void> {
    while (this.#after < at && this.#failures === 0 && !this.#closing.signal.aborted)
      await this.#turn.promise;
  }

  close(): Promise<void> {
    this.#closing.abort();
    return this.#over;
  }

  async #follow(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      const error = await this.#step(signal);
      if (!signal.aborted) this.#count(error);
      this.#turn.resolve();
      this.#turn = Promise.withResolvers();
      if (error !== undefined) await abortableSleep(this.#context.host.clock, limits.followRetryMs, signal);
    }
  }

  /** Fetches and delivers one batch. Resolves to the error, if any. */
  async #step(signal: AbortSignal): Promise<unknown> {
    try {
      const changed = await this.#following.next(this.#after, signal);
      if (changed.length > 0) await this.#following.take(changed);
      this.#after = changed.at(-1)?.at ?? this.#after;
      return undefined;
    } catch (error) {
      return error;
    }
  }

  /**
   * A single failure is not logged, because services that start together take a moment to find each other.
   */
  #count(error: unknown): void {
    const { log } = this.#context;
    const { follower } = this.#following;
    if (error === undefined && this.#failures > 1) log.info('hears of changed users again', { follower });
    this.#failures = error === undefined ? 0 : this.#failures + 1;
    if (this.#failures !== 2) return;
    log.warn({ follower, status: 'is not receiving user changes', error });
  }
}
