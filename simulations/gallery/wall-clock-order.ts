// The write with the latest timestamp wins, and the clocks of two instances differ.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Profiles = defineApi('profiles', {
  rename: { input: z.object({ name: z.string(), version: z.int() }) },
});

export default implement(Profiles, {
  database: {
    migrations: [['CREATE TABLE profile (name TEXT, stamp BIGINT)', "INSERT INTO profile VALUES ('', 0)"]],
  },
  handlers: {
    async rename({ name, version }, { database }) {
      const stamp = isFixed ? version : Date.now();
      await database.updateTable('profile').set({ name, stamp }).where('stamp', '<=', stamp).execute();
    },
  },
});

export const scenario = defineScenario({
  async workload({ client, database }) {
    for (let version = 1; version <= 6; version++) {
      const name = `name ${version}`;
      if (
        !(await client(Profiles)
          .rename({ name, version })
          .then(
            () => true,
            () => false,
          ))
      )
        return;
      const stored = await database('profiles').selectFrom('profile').select('name').executeTakeFirst();
      assert.equal(stored?.name, name, 'An acknowledged change was ignored.');
    }
  },
  invariant: () => true,
});
