import { createHash } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { implement } from '../../../application/api/index.ts';
import { currentContext } from '../../../network/calls/index.ts';
import { DeskFixtureApi, NoteStoredEvent, NoteStoreFixtureApi, RemindJob } from './contracts.ts';

export default implement(DeskFixtureApi, {
  uses: { store: NoteStoreFixtureApi },
  // The `store` service has a table of the same name, with different columns.
  database: { migrations: ['CREATE TABLE notes (text TEXT NOT NULL)'] },
  consumers: {
    reminders: { on: NoteStoredEvent, handle: ({ payload }, { tx }) => tx.enqueue(RemindJob, payload) },
  },
  jobs: {
    remind: {
      on: RemindJob,
      handle: ({ payload }, { tx }) => tx.insertInto('notes').values({ text: payload.id }).execute(),
    },
  },
  handlers: {
    async mutate(_, { store }) {
      const sent = { id: 'n', tags: ['first'] };
      const received = await store.keep(sent);
      await setTimeout(50);
      sent.tags.push('by the caller');
      received.tags.push('by the caller');
      return { sent, received, kept: await store.kept() };
    },
    submit: (note, { store }) => store.put(note),
    async seen(_, { database }) {
      const rows = await database.selectFrom('notes').select('text').orderBy('text').execute();
      return rows.map(({ text }) => text);
    },
    client: (_, { request }) => request.clientAddress,
    async observe(_, { store, user }) {
      const observed = await store.observe(undefined, { user });
      return { ...observed, ownTraceId: currentContext()?.traceId };
    },
    async failure({ kind }, { store }) {
      const calls = { hang: store.hang, crash: store.crash, invalid: () => store.put({ id: 7 } as never) };
      return calls[kind]().catch(({ code, message }) => `${code}: ${message}`);
    },
    nested: ({ id }, { database, store }) =>
      database.transaction().execute(async (tx) => {
        await tx.insertInto('notes').values({ text: id }).execute();
        return store.count();
      }),
    async slow(_, { store, log }) {
      log.info('slow request');
      await setTimeout(1_000);
      return store.count();
    },

    ring: (_, { notifications }) => notifications.notify('bell'),
    async *listen(_, { notifications, signal }) {
      let count = 0;
      for await (const _ of notifications.watch('bell', signal)) yield count++;
    },

    async upload(_, { file }) {
      const hash = createHash('sha256');
      for await (const chunk of file.body) hash.update(chunk);
      return hash.digest('hex');
    },
    download: () => new Blob([Buffer.alloc(5_000_000, 'holdfast')], { type: 'text/plain' }),
  },
});
