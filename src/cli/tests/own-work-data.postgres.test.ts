import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../application/service/testing/index.ts';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { TestFolder } from '../testing/harness.ts';

const desk = `
  import { defineApi, defineJob, defineSaga, implement } from 'holdfast';
  import { z } from 'zod';
  const group = (org) => org;
  const Digest = defineJob('digest', z.string(), { group, result: z.int(), keepMs: 86_400_000 });
  const refund = defineSaga('refund', z.string(), { group }).waitFor('approval');
  export const Desk = defineApi('desk', {
    add: { http: 'POST /work' },
    read: { http: 'GET /work', output: z.any() },
  });
  export default implement(Desk, {
    jobs: { digest: { on: Digest, effect: () => 7 } },
    sagas: { refund },
    handlers: {
      async add(_, { database, sagas }) {
        await database.schedule(Digest, 'a', { key: 'a', cron: '0 0 1 1 *' });
        await database.enqueue(Digest, 'a');
        await sagas.refund.start('a');
      },
      read: async (_, { database, sagas }) => [
        ...(await database.listSchedules(Digest, { group: 'a' })).items,
        ...(await database.listJobs(Digest, { group: 'a' })).items,
        ...(await sagas.refund.list({ group: 'a', waitingFor: 'approval' })).items,
      ],
    },
  });`;

it('a backup and db copy carry keyed schedules, kept outcomes and the lists of sagas', async () => {
  const project = new TestFolder(`import { Desk } from './desk.mjs';
    export default { services: { desk: { module: './desk.mjs', api: Desk } } };`);
  onTestFinished(() => project.close());
  project.linkPackages('holdfast', 'zod');
  project.write('desk.mjs', desk);

  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}/work`;
  const read = async () => (await fetch(url)).json();
  const whileServed = async (env, work) => {
    const served = project.start(['serve'], { HOST: '127.0.0.1', PORT: port, ...env });
    await served.sees(/listening/);
    return work().finally(() => served.kill());
  };

  const stored = await whileServed({}, async () => {
    await fetch(url, { method: 'POST' });
    await expect.poll(read).toMatchObject([{ key: 'a' }, { result: 7 }, { waitingFor: 'approval' }]);
    return read();
  });
  await project.output('backup', 'desk.tgz');
  await whileServed({}, () => fetch(url, { method: 'POST' }));
  await project.output('restore', './desk.tgz', '--yes');

  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  expect(await project.start(['db', 'copy'], env).result()).toMatchObject({ code: 0 });
  expect(await whileServed(env, read)).toEqual(stored);
});
