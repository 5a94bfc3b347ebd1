/** 0.12.0 ran this service to write `testdata/in-flight-0.12.0.*.sql`, with its clock set back. */
import { z } from 'zod';
import { defineApi, implement } from '../../api/index.ts';
import { PermanentError } from '../../background/index.ts';
import { defineJob } from '../index.ts';

const Task = z.object({ org: z.string(), what: z.string() });
export const Note = defineJob('note', Task, { group: ({ org }) => org });
export const Mail = defineJob('mail', Task);

/** With `isBroken`, a job fails or hangs if its payload says so, and so does each scheduled run. */
export function deskWithUnfinishedJobs(isBroken: boolean) {
  const note = (db, what: string) => db.insertInto('notes').values({ what }).execute();
  const hang = () => new Promise(() => {});

  return implement(defineApi('desk', {}), {
    database: { migrations: ['CREATE TABLE notes (what TEXT)'] },
    handlers: {},
    jobs: {
      note: {
        on: Note,
        backoffMs: 60_000,
        async handle({ payload: { what } }, { tx }) {
          if (isBroken && what === 'dead') throw new PermanentError('Rejected.');
          if (isBroken && what === 'retrying') throw new Error('Broken.');
          await note(tx, what);
        },
      },
      mail: {
        on: Mail,
        concurrency: 2,
        effect: ({ payload }, { database }) => (isBroken ? hang() : note(database, payload.what)),
      },
    },
    schedules: {
      hourly: {
        cron: '0 * * * *',
        timeZone: 'Europe/Berlin',
        catchUp: 'all',
        effect: ({ dueAtMs }, { database }) =>
          isBroken ? hang() : note(database, new Date(dueAtMs).toJSON()),
      },
    },
  });
}
