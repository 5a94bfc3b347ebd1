import { after, type Host } from '../../../../foundation/host/index.ts';
import { RedisConnection } from '../../../redis/index.ts';
import type { StoredRegistryChange } from '../../core/mirror-events.ts';
import { limits } from '../../limits.ts';
import type { RedisAddress } from './address.ts';
import type { RedisLeaseScriptRunner } from './leases.ts';
import { ReconnectingRedisClient } from './link.ts';

export interface RedisChangeFeedOptions {
  readonly host: Host;
  readonly address: RedisAddress;
  readonly leases: RedisLeaseScriptRunner;
  /** The revision after which to read, or undefined while no list is loaded. */
  readonly revision: () => number | undefined;
  readonly onChanges: (changes: readonly StoredRegistryChange[]) => void;
}

/** Follows the store's changes on a separate connection, because its reads block in Redis. */
export class RedisChangeFeed {
  readonly #options: RedisChangeFeedOptions;
  readonly #link: ReconnectingRedisClient;

  constructor(options: RedisChangeFeedOptions) {
    const { host, address } = options;
    this.#options = options;
    this.#link = new ReconnectingRedisClient({
      host,
      address,
      onUp: (connection) => {
        // A Redis failure has already closed the connection, and the reconnecting client opens another.
        this.#follow(connection).catch((error) => connection.fail(error));
      },
    });
  }

  /**
   * Forces a reconnect. A demoted primary still serves reads, so this connection would not fail by itself.
   */
  reconnect(): void {
    const { state } = this.#link;
    if (state instanceof RedisConnection) state.fail(new Error('its primary may have changed'));
  }

  close(): void {
    this.#link.close();
  }

  async #follow(connection: RedisConnection): Promise<void> {
    const { host, leases, revision, onChanges } = this.#options;
    while (this.#link.state === connection) {
      const from = revision();
      const changes = from === undefined ? undefined : await leases.follow(connection, from);
      if (changes !== undefined && this.#link.state === connection) onChanges(changes);
      // Wait for the local copy of the instance list to reload, because changes that it cannot apply would
      // otherwise be fetched again in a busy loop.
      if (changes?.length !== 0 && revision() === from) await after(host.clock, limits.tickMs);
    }
  }
}
