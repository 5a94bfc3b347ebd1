// The service of the soak test. Its tables have no unique constraint that would hide a duplicated effect.

import { nodeHost } from '../../../../foundation/host/node/index.ts';
import { HoldfastError } from '../../../../foundation/std/index.ts';
import { defineService, runService } from '../../../service/index.ts';
import { defineSaga, openCoordinator } from '../../index.ts';

async function note({ tx, input }, change) {
  if (input < 0) throw new HoldfastError('aborted', 'Refused.');
  await tx.insertInto('effects').values({ n: input, change }).execute();
}

const file = defineSaga('file').local('write', {
  run: (context) => note(context, 1),
  compensate: (context) => note(context, -1),
});
const batch = defineSaga('batch').each('files', { saga: file, items: ({ input }) => input });

const service = defineService({
  name: 'shop',
  database: { migrations: ['CREATE TABLE effects (n INTEGER, change INTEGER)'] },
  async http(app, context) {
    const sagas = await openCoordinator(app, context, { batch });
    app.post('/batches', async ({ body }) => ({ id: await sagas.batch.start(body) }));
  },
});

await runService(service, { host: nodeHost({ faultsAllowed: false }) });
