import * as z from 'zod';
import { defineApi } from '../../../application/api/index.ts';
import { defineEvent } from '../../../application/events/index.ts';
import { defineJob } from '../../../application/jobs/index.ts';

export const Note = z.object({ id: z.string(), tags: z.array(z.string()) });
const Id = Note.pick({ id: true });
const Observed = z.object({ leftMs: z.number(), traceId: z.string(), user: z.string().nullable() });

export const NoteStoredEvent = defineEvent('store.stored', Id, (note) => note.id);
export const RemindJob = defineJob('remind', Id);

export const NoteStoreFixtureApi = defineApi('store', {
  keep: { input: Note, output: Note },
  kept: { output: Note },
  put: { input: Id, idempotencyKey: (note) => note.id, errors: { refused: z.object({ why: z.string() }) } },
  observe: { auth: 'optional', output: Observed },
  hang: { timeoutMs: 300 },
  crash: {},
  count: { output: z.int() },
  mine: { http: 'GET /store/mine', auth: 'required', output: z.string() },
});

export const DeskFixtureApi = defineApi('desk', {
  mutate: { http: 'POST /mutate', output: z.object({ sent: Note, received: Note, kept: Note }) },
  submit: { http: 'POST /notes', input: Id, errors: { refused: z.object({ why: z.string() }) } },
  client: { http: 'GET /client', output: z.string() },
  seen: { http: 'GET /seen', output: z.array(z.string()) },
  observe: {
    http: 'GET /observe',
    auth: 'optional',
    timeoutMs: 1_500,
    output: Observed.extend({ ownTraceId: z.string() }),
  },
  failure: { http: 'GET /failure/:kind', input: z.object({ kind: z.string() }), output: z.string() },
  nested: { http: 'POST /nested', input: Id, output: z.int(), timeoutMs: 15_000 },
  slow: { http: 'POST /slow', output: z.int() },
  ring: { http: 'POST /bell' },
  listen: { http: 'GET /bell', stream: z.int() },
  upload: { http: 'PUT /file', upload: { bytesMax: 20_000_000 }, output: z.string() },
  download: { http: 'GET /file', download: { bytesMax: 20_000_000 } },
});
