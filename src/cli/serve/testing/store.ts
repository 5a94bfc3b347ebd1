import { setTimeout } from 'node:timers/promises';
import { implement } from '../../../application/api/index.ts';
import { currentContext } from '../../../network/calls/index.ts';
import { NoteStoredEvent, NoteStoreFixtureApi } from './contracts.ts';

let kept = { id: '', tags: [] as string[] };

export default implement(NoteStoreFixtureApi, {
  database: { migrations: ['CREATE TABLE notes (id TEXT PRIMARY KEY)'] },
  publishes: [NoteStoredEvent],
  handlers: {
    // This handler mutates its input at once, and mutates its output after it has responded.
    keep(note) {
      note.tags.push('by the callee');
      kept = note;
      void setTimeout(0).then(() => note.tags.push('after the response'));
      return note;
    },
    kept: () => kept,

    async put({ id }, { tx, fail }) {
      if (id === 'bad') throw fail('refused', { why: 'It is bad.' });
      await tx.insertInto('notes').values({ id }).execute();
      await tx.publish(NoteStoredEvent, { id });
    },
    observe(_, { host, user }) {
      const { deadlineMs = 0, traceId = '' } = currentContext() ?? {};
      return { leftMs: deadlineMs - host.clock.nowMs(), traceId, user: user?.id ?? null };
    },
    hang: () => setTimeout(1_000),
    crash() {
      throw new Error('The secret of the store');
    },
    count: async (_, { database }) => (await database.selectFrom('notes').select('id').execute()).length,
    mine: (_, { user }) => user.id,
  },
});
