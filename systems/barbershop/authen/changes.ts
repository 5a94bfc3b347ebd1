import type { Database, Transaction } from 'holdfast';
import type { Notifications } from 'holdfast/api';
import type { Clock } from 'holdfast/host';
import type { ChangedUser } from '../changes/changed-user.ts';
import { abortableSleep } from '../changes/pause.ts';
import { limits } from './limits.ts';
import type { AuthenTables } from './schema.ts';
import { isManaged } from './shop.ts';

const topic = 'user-changes';

/**
 * The feed of changed users, for services that store user data. Only each user's last change is kept, so a
 * follower that was down for long gets the final state and not the steps in between.
 */
export class UserChangeFeed {
  readonly #database: Database<AuthenTables>;
  readonly #clock: Clock;
  /** Aborted when a user may have changed. */
  #noted = new AbortController();
  readonly #closing = new AbortController();
  #notifications: Notifications | undefined;
  #lookMs: number = limits.changesLookMs;

  constructor(database: Database<AuthenTables>, clock: Clock) {
    this.#database = database;
    this.#clock = clock;
  }

  /**
   * Records a change. It must run in the exclusive transaction that changes the user, so that a change that
   * commits later has a higher timestamp, whatever the instances' clocks say.
   */
  async note(tx: Transaction<AuthenTables>, userId: number): Promise<void> {
    const nowMs = Math.ceil(this.#clock.wallMs());
    const times = { at_ms: Math.max(nowMs, (await this.last(tx)) + 1), until_ms: nowMs };
    await tx
      .insertInto('changes')
      .values({ user_id: userId, ...times })
      .onConflict((conflict) => conflict.column('user_id').doUpdateSet(times))
      .execute();
  }

  /**
   * Replaces the frequent polling with notifications from the other instances, if there can be any. Each long
   * poll still reads the database, which makes up for a lost notification.
   */
  async relyOn(notifications: Notifications | undefined): Promise<void> {
    this.#notifications = notifications;
    this.#lookMs = limits.changesWaitMs;
    for await (const _ of notifications?.watch(topic, this.#closing.signal) ?? []) this.#wake();
  }

  close(): void {
    this.#closing.abort();
  }

  /** Wakes the long polls. Call it after the transaction in which `note` ran has committed. */
  noted(): void {
    this.#wake();
    this.#notifications?.notify(topic);
  }

  #wake(): void {
    this.#noted.abort();
    this.#noted = new AbortController();
  }

  /** Returns the time of the latest change. */
  async last(from: Pick<Database<AuthenTables>, 'selectFrom'> = this.#database): Promise<number> {
    const row = await from
      .selectFrom('changes')
      .select(({ fn }) => fn.max('at_ms').as('at'))
      .executeTakeFirst();
    return row?.at ?? 0;
  }

  /**
   * Returns up to `changesReadMax` changes after the given time, in order. If there are none, it waits up to
   * `changesWaitMs`, or until the signal is aborted.
   */
  async next(after: number, signal: AbortSignal): Promise<readonly ChangedUser[]> {
    const endMs = this.#clock.nowMs() + limits.changesWaitMs;
    for (;;) {
      // The signal is captured before the query, so that a change during the query cancels the wait.
      const end = AbortSignal.any([signal, this.#noted.signal]);
      const changed = await this.#since(after);
      if (changed.length > 0 || signal.aborted || this.#clock.nowMs() >= endMs) return changed;
      await abortableSleep(this.#clock, Math.min(this.#lookMs, endMs - this.#clock.nowMs()), end);
    }
  }

  async #since(after: number): Promise<readonly ChangedUser[]> {
    const changed = await this.#database
      .selectFrom('changes')
      .leftJoin('users', 'users.id', 'changes.user_id')
      .select(['user_id as id', 'session', 'at_ms as at', 'until_ms as untilMs'])
      .where('at_ms', '>', after)
      .orderBy('at_ms')
      .limit(limits.changesReadMax)
      .execute();

    const hasDeletion = changed.some(({ session }) => session === null);
    if (!hasDeletion || !(await isManaged(this.#database))) return changed;
    return changed.map((each) => ({ ...each, needsScrub: each.session === null }));
  }
}
