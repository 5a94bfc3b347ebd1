// A handler responds at once and saves in the background, so a crash loses what it has acknowledged.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';

const isFixed = process.env.FIXED === 'true';
const Notes = defineApi('notes', { save: { input: z.string() } });

export default implement(Notes, {
  database: { migrations: ['CREATE TABLE notes (text TEXT)'] },
  handlers: {
    async save(text, { database, log }) {
      const saved = database.insertInto('notes').values({ text }).execute();
      if (isFixed) await saved;
      else saved.catch((error: unknown) => log.error({ error }));
    },
  },
});

export const scenario = defineScenario({
  async workload({ client }) {
    const acknowledged: string[] = [];
    await Promise.allSettled(
      ['a', 'b', 'c'].map((text) =>
        client(Notes)
          .save(text)
          .then(() => acknowledged.push(text)),
      ),
    );
    return acknowledged;
  },
  async invariant({ database, result: acknowledged }) {
    const notes = await database('notes').selectFrom('notes').select('text').execute();
    assert.ok(
      acknowledged.every((text) => notes.some((note) => note.text === text)),
      'An acknowledged note was lost.',
    );
  },
});
