import type { RedisClientType } from 'redis';
import type { Clock } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { createRedisClient } from '../../../network/redis/index.ts';
import { limits } from '../limits.ts';
import { UnresponsiveNodeGuard } from './stall-guard.ts';

/** The connection to one Redis server. It reconnects by itself, and commands fail at once until it has. */
export class RedisNode {
  /** The address, without credentials. */
  readonly name: string;
  readonly #connect: () => RedisClientType;
  readonly #clock: Clock;
  readonly #guard: UnresponsiveNodeGuard;
  readonly #attempted = Promise.withResolvers<void>();
  #client: RedisClientType;
  #lastError: Error | undefined;
  #isClosed = false;

  constructor(url: URL, clock: Clock) {
    this.name = url.host + url.pathname;
    this.#clock = clock;
    this.#guard = new UnresponsiveNodeGuard(this.name, clock, limits.redisTimeoutMs);
    this.#connect = () => {
      const client = createRedisClient(url, {
        commandsQueueMaxLength: limits.redisCommandsMax,
        socket: { reconnectStrategy: limits.redisReconnectMs },
      });
      client.on('error', (error: Error) => {
        this.#lastError = error;
        this.#attempted.resolve();
      });
      client.on('ready', () => this.#attempted.resolve());
      // A socket that was still connecting survives `destroy`, so it is destroyed again once it connects.
      client.on('connect', () => this.#isClosed && client.destroy());
      client.connect().catch(() => {});
      return client;
    };
    this.#client = this.#connect();
  }

  /** Resolves when the first connection attempt has succeeded or failed. */
  get attempted(): Promise<void> {
    return this.#attempted.promise;
  }

  /** Sends commands back to back, and resolves to the reply to the last one. */
  send(...commands: readonly string[][]): Promise<unknown> {
    return this.#guard.run(() => this.sendPatiently(...commands));
  }

  /**
   * Like `send`, for background work. It has no timeout of its own, and fails only when the connection is
   * dropped.
   */
  async sendPatiently(...commands: readonly string[][]): Promise<unknown> {
    const client = this.#client;
    if (!client.isReady) {
      const why = this.#lastError?.message || 'not connected';
      throw new HoldfastError('unavailable', `Redis at ${this.name} is unavailable: ${why}`);
    }
    // Reconnects after a long silence, because TCP takes minutes to notice a peer that has vanished.
    const timer = this.#clock.setTimer(limits.stallMsMax, () => {
      if (this.#client !== client || this.#isClosed) return;
      this.#lastError = new Error('it stopped responding');
      client.destroy();
      this.#client = this.#connect();
    });
    try {
      return (await Promise.all(commands.map((command) => client.sendCommand(command)))).at(-1);
    } finally {
      timer.cancel();
    }
  }

  close(): void {
    this.#isClosed = true;
    if (this.#client.isOpen) this.#client.destroy();
  }
}
