import type { Database } from 'holdfast';
import type { Clock } from 'holdfast/host';
import { spendDailyQuota } from '../quotas.ts';
import type { ChatUser } from '../user-lookup.ts';
import { limits } from './limits.ts';
import type { ChatTables } from './schema.ts';

/** Bounds what the customers of a managed shop store in a day, by account and network address. */
export class ChatStorageQuota {
  readonly #database: Database<ChatTables>;
  readonly #clock: Clock;

  constructor(database: Database<ChatTables>, clock: Clock) {
    this.#database = database;
    this.#clock = clock;
  }

  appliesTo(user: Pick<ChatUser, 'userType'> & Partial<ChatUser>): boolean {
    return user.userType === 'customer' && user.shopMode === 'managed';
  }

  /** Rejects with `resource_exhausted` if there is no room for these bytes. */
  spend(userId: number, network: string, bytes: number): Promise<void> {
    const quotas = [
      { subject: `user ${userId}`, countMax: limits.dailyBytesPerCustomerMax, cost: bytes },
      { subject: network, countMax: limits.dailyBytesPerNetworkMax, cost: bytes },
    ];
    const nowMs = Math.floor(this.#clock.wallMs());
    return this.#database.exclusively(async (tx) => {
      for (const quota of quotas) await spendDailyQuota(tx, 'chat_quotas', quota, nowMs);
    });
  }
}
