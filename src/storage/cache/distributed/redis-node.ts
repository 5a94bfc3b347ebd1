import type { Clock, Timer } from '../../../foundation/host/index.ts';
import { describeError, HoldfastError, ignore } from '../../../foundation/std/index.ts';
import { RedisConnection, RedisFailure } from '../../../network/redis/index.ts';
import { limits } from '../limits.ts';
import { UnresponsiveNodeGuard } from './stall-guard.ts';

/** The connection to one Redis server. It reconnects by itself, and commands fail at once until it has. */
export class RedisNode {
  /** The address, without credentials. */
  readonly name: string;
  /** Resolves when the first connection attempt has succeeded or failed. */
  readonly attempted: Promise<void>;
  readonly #url: URL;
  readonly #clusterHost: string | undefined;
  readonly #clock: Clock;
  readonly #guard: UnresponsiveNodeGuard;
  #connection: RedisConnection | undefined;
  /** Why commands fail, until the connection is ready. */
  #problem: string | undefined = 'not connected';
  #reconnect: Timer | undefined;

  /** `clusterHost` is the host through which the node was discovered. */
  constructor(url: URL, clock: Clock, clusterHost?: string) {
    this.name = url.host + url.pathname;
    this.#url = url;
    this.#clusterHost = clusterHost;
    this.#clock = clock;
    this.#guard = new UnresponsiveNodeGuard(this.name, clock, limits.redisTimeoutMs);
    this.attempted = this.#connect();
  }

  /** Sends commands back to back, and resolves to the reply to the last one. */
  send(...commands: readonly string[][]): Promise<unknown> {
    return this.#guard.run(() => this.sendPatiently(...commands));
  }

  /** Like `send`, for background work. It waits until the connection is given up. */
  async sendPatiently(...commands: readonly string[][]): Promise<unknown> {
    const connection = this.#connection;
    if (connection === undefined || this.#problem !== undefined)
      throw new HoldfastError('unavailable', `Redis at ${this.name} is unavailable: ${this.#problem}`);

    return (await Promise.all(commands.map((command) => connection.call(command)))).at(-1);
  }

  close(): void {
    this.#reconnect?.cancel();
    this.#connection?.close();
  }

  #connect(): Promise<void> {
    const nextAttemptMs = this.#clock.nowMs() + limits.redisReconnectMs;
    const connection = new RedisConnection({
      url: this.#url,
      clusterHost: this.#clusterHost,
      shown: this.name,
      clock: this.#clock,
      connectMs: limits.stallMsMax,
      commandMs: limits.stallMsMax,
      commandsMax: limits.redisCommandsMax,
      failureOf: (cause) => new RedisFailure(describeError(cause), { cause }),
    });
    this.#connection = connection;

    connection.onLost(({ message }) => {
      this.#problem = message;
      const delayMs = Math.max(0, nextAttemptMs - this.#clock.nowMs());
      this.#reconnect = this.#clock.setTimer(delayMs, () => void this.#connect());
    });
    return connection.ready.then(() => {
      this.#problem = undefined;
    }, ignore);
  }
}
