import { expect, onTestFinished } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../../api/index.ts';
import { startServices } from '../../api/testing/index.ts';
import { defineJob } from '../index.ts';

export const IntegerTestJob = defineJob('work', z.int());
export const GroupedTestJob = defineJob('grouped', z.int(), { group: (n) => Math.floor(n / 100) });

export const expectEventually = (read) => expect.poll(read, { interval: 10 });
export const integerRange = (count, from = 0) => Array.from({ length: count }, (_, n) => from + n);
export const recordJobPayloadHandler = ({ payload }, { tx }) =>
  tx.insertInto('seen').values({ n: payload }).execute();
export const untilAborted = (signal) =>
  new Promise((resolve) => signal.addEventListener('abort', () => resolve(signal.reason.message)));

/** Starts instances of a service with these jobs or schedules, and records what they log. */
export async function startJobService(database, options, instances = 1) {
  const lines = [];
  const record = (fields) => void lines.push(fields);
  const define = (given) => {
    const migrations = ['CREATE TABLE seen (id {id}, n BIGINT)'];
    const service = implement(defineApi('shop', {}), { database: { migrations }, handlers: {}, ...given });
    const http = (app, context) =>
      service.http(app, { ...context, log: { ...context.log, info() {}, warn: record, error: record } });
    return { ...service, http };
  };
  const all = await startServices(
    integerRange(instances).map(() => define(options)),
    { database },
  );
  onTestFinished(() => all.stop());
  const db = () => all.database('shop');
  const send = (path, body, headers) =>
    fetch(all.address('shop') + path, {
      headers: { 'x-holdfast-key': all.clusterKey, ...headers },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
  return {
    ...{ all, lines, db, send },
    transact: (work) => db().transaction().execute(work),
    seen: async () => (await db().selectFrom('seen').select('n').orderBy('id').execute()).map(({ n }) => n),
    queue: async () => (await all.jobs('shop')).queues[0],
    operate: (action, body) => send(`/_holdfast/jobs/${action}`, body),
    add: (given = options) => all.start(define(given)),
    runAfter(ms) {
      all.moveClock(ms);
      return all.runJobs();
    },
  };
}
