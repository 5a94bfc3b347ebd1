import type { Clock } from 'holdfast/host';
import type { Gateways } from 'holdfast/identity';
import type { ServiceContext } from 'holdfast/service';
import { UserChangeFollower, type UserChangeFollowerOptions } from '../changes/follower.ts';
import type { UserChangeFeed } from './changes.ts';
import { limits } from './limits.ts';

/**
 * Notifies every gateway of revoked tokens. A gateway that was down is notified when it is back. Until then
 * it accepts those tokens, but the services behind it do not.
 */
export class TokenRevocationNotifier {
  readonly #changes: UserChangeFeed;
  readonly #followers = new Map<string, UserChangeFollower>();

  constructor(changes: UserChangeFeed, gateways: Gateways, context: Pick<ServiceContext, 'host' | 'log'>) {
    const { clock } = context.host;
    this.#changes = changes;
    gateways.watch((addresses) => {
      for (const [address, follower] of this.#followers) {
        if (!addresses.includes(address) && this.#followers.delete(address)) void follower.close();
      }
      for (const address of addresses.filter((each) => !this.#followers.has(each))) {
        this.#followers.set(
          address,
          new UserChangeFollower(followingOf(address, { changes, gateways, clock }), context),
        );
      }
    });
  }

  /** Resolves when every reachable gateway has received all changes so far. */
  async delivered(): Promise<void> {
    if (this.#followers.size === 0) return;
    const last = await this.#changes.last();
    await Promise.all([...this.#followers.values()].map((follower) => follower.hasReceived(last)));
  }

  async close(): Promise<void> {
    await Promise.all([...this.#followers.values()].map((follower) => follower.close()));
  }
}

interface Parts {
  readonly changes: UserChangeFeed;
  readonly gateways: Gateways;
  readonly clock: Clock;
}

function followingOf(gateway: string, { changes, gateways, clock }: Parts): UserChangeFollowerOptions {
  let notifiedIncarnation: string | undefined;
  let life: string | undefined;
  return {
    follower: gateway,
    after: 0,
    async next(after, signal) {
      life = await gateways.incarnationOf(gateway).catch(() => notifiedIncarnation);
      // A gateway that has restarted may not have stored its revocations, so start from the beginning.
      return changes.next(life === notifiedIncarnation ? after : 0, signal);
    },
    async take(changed) {
      // Older revocations are skipped, because the tokens that they revoke have expired.
      const sinceMs = clock.wallMs() - limits.tokenLifetimeMs;
      const recent = changed.filter(({ untilMs }) => untilMs > sinceMs);
      // They are sent concurrently, because under `holdfast serve` each one waits for the other copies.
      while (recent.length > 0) {
        const some = recent.splice(0, limits.revocationsInFlightMax);
        await Promise.all(some.map(({ id, untilMs }) => gateways.revoke(gateway, id, untilMs)));
      }
      notifiedIncarnation = life;
    },
  };
}
