// Two sign-ups both find that a name is free, and both take it.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Users = defineApi('users', { signUp: { input: z.string(), errors: { taken: z.null() } } });

export default implement(Users, {
  database: { migrations: ['CREATE TABLE users (name TEXT)'] },
  handlers: {
    async signUp(name, { database, fail }) {
      const add = async (db: Pick<typeof database, 'selectFrom' | 'insertInto'>): Promise<void> => {
        if (await db.selectFrom('users').select('name').where('name', '=', name).executeTakeFirst())
          throw fail('taken', null);
        await db.insertInto('users').values({ name }).execute();
      };
      await (isFixed ? database.transaction().execute(add) : add(database));
    },
  },
});

export const scenario = defineScenario({
  workload: ({ client }) => Promise.allSettled([client(Users).signUp('ada'), client(Users).signUp('ada')]),
  async invariant({ database }) {
    const users = await database('users').selectFrom('users').selectAll().execute();
    assert.ok(users.length <= 1, 'Two users have the same name.');
  },
});
