import { type Database, sql } from 'holdfast';
import type { ChangedUser } from '../changes/changed-user.ts';
import { scheduleScrub } from '../deletion/scrub.ts';
import type { ChatUser } from '../user-lookup.ts';
import { eraseUser } from './deletion.ts';
import type { ChatTables } from './schema.ts';

/**
 * The known user changes. They are in the database, so all instances share them, and a new instance resumes
 * from there.
 */
export class UserChangeRepository {
  readonly #database: Database<ChatTables>;

  constructor(database: Database<ChatTables>) {
    this.#database = database;
  }

  /** Returns the feed position of the last known change, or 0 if there is none yet. */
  async last(): Promise<number> {
    const row = await this.#database
      .selectFrom('changed_users')
      .select(({ fn }) => fn.max('at_ms').as('at'))
      .executeTakeFirst();
    return row?.at ?? 0;
  }

  /** Returns false if the user is known to have changed since this session began. */
  async isCurrent({ id, session }: Pick<ChatUser, 'id' | 'session'>): Promise<boolean> {
    const change = await this.#database
      .selectFrom('changed_users')
      .select('session')
      .where('user_id', '=', id)
      .executeTakeFirst();
    return change === undefined || (change.session !== null && session >= change.session);
  }

  /** Stores the changes and removes the chats of deleted users. Returns the ids of those chats. */
  async take(changed: readonly ChangedUser[]): Promise<readonly number[]> {
    // All instances receive the same changes, and only one has to store them.
    if ((await this.last()) >= (changed.at(-1)?.at ?? 0)) return [];
    return this.#database.transaction().execute(async (tx) => {
      const removed: number[] = [];
      for (const { id, session, at } of changed) {
        await tx
          .insertInto('changed_users')
          .values({ user_id: id, session, at_ms: at })
          // Another instance may have recorded a later change.
          .onConflict((conflict) =>
            conflict
              .column('user_id')
              // The user may already be recorded as deleted when an older change arrives.
              .doUpdateSet({
                session: sql`CASE WHEN changed_users.session IS NOT NULL THEN excluded.session END`,
                at_ms: at,
              })
              .where('changed_users.at_ms', '<', at),
          )
          .execute();
        if (session === null) removed.push(...(await eraseUser(tx, id)));
      }
      if (changed.some(({ needsScrub }) => needsScrub)) await scheduleScrub(tx);
      return removed;
    });
  }
}
