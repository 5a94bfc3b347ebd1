import type { RedisClientType } from 'redis';
import type { Clock } from '../../../../foundation/host/index.ts';
import { limits } from '../../limits.ts';
import type { RedisAddress } from './address.ts';
import { RedisFailure, redisFailure } from './failures.ts';

export interface RedisConnectionOptions {
  readonly address: RedisAddress;
  readonly clock: Clock;
}

/**
 * One connection to Redis, which never reconnects. A command that times out ends it, because the replies to
 * later commands would queue behind the missing one.
 */
export class RedisConnection {
  readonly #options: RedisConnectionOptions;
  readonly #client: RedisClientType;
  readonly #waiting = new Set<(failure: RedisFailure) => void>();
  #failure: RedisFailure | undefined;
  #onLost: ((failure: RedisFailure) => void) | undefined;

  private constructor(client: RedisClientType, options: RedisConnectionOptions) {
    this.#client = client;
    this.#options = options;
    client.on('error', (error) => this.#end(redisFailure(error, options.address.shown)));
  }

  /** Rejects with a RedisFailure within `limits.storeConnectMs`. */
  static async open(options: RedisConnectionOptions): Promise<RedisConnection> {
    // Loaded here, so that a registry without Redis starts without it.
    const { createRedisClient } = await import('../../../redis/index.ts');
    const client = createRedisClient(new URL(options.address.url), {
      RESP: 2,
      commandsQueueMaxLength: limits.storeCommandsMax,
      // Deadlines are enforced here: the library's timeout covers only sending a command, not its reply.
      commandOptions: { timeout: 0 },
      socket: { reconnectStrategy: false, connectTimeout: limits.storeConnectMs },
    });
    const connection = new RedisConnection(client, options);
    await connection.#within(limits.storeConnectMs, client.connect());
    return connection;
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

  /** Rejects with a RedisFailure, by the deadline at the latest. */
  call(parts: readonly string[], withinMs: number = limits.storeCommandMs): Promise<unknown> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#waiting.size >= limits.storeCommandsMax) {
      const { shown } = this.#options.address;
      const text = `Too many requests wait for Redis at ${shown}: try again in a moment.`;
      return Promise.reject(new RedisFailure(text));
    }
    return this.#within(withinMs, this.#client.sendCommand(parts));
  }

  /** Ends the connection because of an invalid reply. */
  fail(error: unknown): void {
    this.#end(redisFailure(error, this.#options.address.shown));
  }

  close(): void {
    this.#onLost = undefined;
    this.#end(new RedisFailure('The registry is stopping: come back in a moment.'));
  }

  #within<T>(withinMs: number, pending: Promise<T>): Promise<T> {
    const { address, clock } = this.#options;
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const fail = (failure: RedisFailure): void => {
      this.#waiting.delete(fail);
      timer.cancel();
      reject(failure);
    };
    this.#waiting.add(fail);
    const timer = clock.setTimer(withinMs, () =>
      this.#end(new RedisFailure(`Redis at ${address.shown} did not respond within ${withinMs} ms.`)),
    );
    pending.then(
      (value) => {
        this.#waiting.delete(fail);
        timer.cancel();
        resolve(value);
      },
      (error) => {
        const failure = this.#failure ?? redisFailure(error, address.shown);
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
    if (this.#client.isOpen) this.#client.destroy();
    for (const fail of [...this.#waiting]) fail(failure);
    this.#onLost?.(failure);
    this.#onLost = undefined;
  }
}
