import type { RedisClientType } from 'redis';
import type { Clock } from '../../foundation/host/index.ts';
import { must } from '../../foundation/std/index.ts';
import type { RedisClientSettings } from './client.ts';
import { RedisFailure } from './failure.ts';

export interface RedisConnectionOptions extends RedisClientSettings {
  /** The address in messages, without credentials. */
  readonly shown: string;
  readonly clock: Clock;
  /** The default deadline of a command. */
  readonly commandMs: number;
  /** Words the error of the connection or of a command, which becomes the failure's cause. */
  readonly failureOf: (error: unknown) => RedisFailure;
}

/**
 * One connection to Redis, which never reconnects. A command that times out ends it, because the replies to
 * later commands would queue behind the missing one.
 */
export class RedisConnection {
  /** Rejects with a RedisFailure if the connection is not ready within `connectMs`. */
  readonly ready: Promise<void>;
  readonly #options: RedisConnectionOptions;
  readonly #waiting = new Set<(failure: RedisFailure) => void>();
  #client: RedisClientType | undefined;
  #failure: RedisFailure | undefined;
  #onLost: ((failure: RedisFailure) => void) | undefined;

  constructor(options: RedisConnectionOptions) {
    this.#options = options;
    this.ready = this.#connect();
  }

  /** False once the connection has ended. The outcome of the commands that it failed is unknown. */
  get isOpen(): boolean {
    return this.#failure === undefined;
  }

  /** Calls `listener` once if the connection is lost, as opposed to closed by its owner. */
  onLost(listener: (failure: RedisFailure) => void): void {
    this.#onLost = listener;
    if (this.#failure !== undefined) listener(this.#failure);
  }

  /** Call it once the connection is ready. Rejects with a RedisFailure, by the deadline at the latest. */
  call(parts: readonly string[], withinMs: number = this.#options.commandMs): Promise<unknown> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#waiting.size >= this.#options.commandsMax) {
      const { shown } = this.#options;
      const text = `Too many requests wait for Redis at ${shown}: try again in a moment.`;
      return Promise.reject(new RedisFailure(text));
    }
    return this.#within(withinMs, must(this.#client, 'a ready connection').sendCommand(parts));
  }

  /** Ends the connection because of an invalid reply. */
  fail(error: unknown): void {
    this.#end(this.#options.failureOf(error));
  }

  close(): void {
    this.#onLost = undefined;
    this.#end(new RedisFailure('The connection to Redis was closed: come back in a moment.'));
  }

  async #connect(): Promise<void> {
    // Loaded here, so that a process without Redis starts without it.
    const { createRedisClient } = await import('./client.ts');
    if (this.#failure !== undefined) throw this.#failure;

    const client = createRedisClient(this.#options);
    this.#client = client;
    client.on('error', (error) => this.fail(error));
    // A socket that was still connecting survives `destroy`, so it is destroyed again once it connects.
    client.on('connect', () => this.#failure !== undefined && client.destroy());
    try {
      await this.#within(this.#options.connectMs, client.connect());
    } catch (failure) {
      this.#end(failure as RedisFailure);
      throw failure;
    }
  }

  #within<T>(withinMs: number, pending: Promise<T>): Promise<T> {
    const { shown, clock, failureOf } = this.#options;
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const fail = (failure: RedisFailure): void => {
      this.#waiting.delete(fail);
      timer.cancel();
      reject(failure);
    };
    this.#waiting.add(fail);
    const timer = clock.setTimer(withinMs, () =>
      this.#end(new RedisFailure(`Redis at ${shown} did not respond within ${withinMs} ms.`)),
    );
    pending.then(
      (value) => {
        this.#waiting.delete(fail);
        timer.cancel();
        resolve(value);
      },
      (error) => {
        const failure = this.#failure ?? failureOf(error);
        fail(failure);
        // Close the connection to a demoted primary: it would stay open, although the address now leads to
        // the new primary. Commands in flight fail without a cause, because their outcome is unknown.
        if (failure.isNotPrimary) this.#end(new RedisFailure(failure.message));
      },
    );
    return promise;
  }

  #end(failure: RedisFailure): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    if (this.#client?.isOpen) this.#client.destroy();
    for (const fail of [...this.#waiting]) fail(failure);
    this.#onLost?.(failure);
    this.#onLost = undefined;
  }
}
