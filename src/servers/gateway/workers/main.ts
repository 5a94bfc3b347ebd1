import { parentPort, workerData } from 'node:worker_threads';
import { startService } from '../../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../../foundation/host/node/index.ts';
import { must } from '../../../foundation/std/index.ts';
import { openGatewayConfigSource } from '../config/index.ts';
import { ownRevocationStore } from '../revocations/own-database.ts';
import { gatewayService } from '../service.ts';
import type { GatewayWorkerConfig } from './workers.ts';

/** An additional worker: a complete gateway in its own thread, on the first worker's port. */
const { port, number, sharing } = workerData as GatewayWorkerConfig;
const channel = must(parentPort, 'channel to the first worker');

const instance = `${process.env.HOLDFAST_INSTANCE ?? 'gateway'}.${number}`;
const service = await startService(
  gatewayService(await openGatewayConfigSource(process.env), {
    sharing,
    isFurtherWorker: true,
    revocations: ownRevocationStore,
  }),
  {
    host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
    env: { ...process.env, PORT: String(port), HOLDFAST_INSTANCE: instance },
    sharesPort: 'further',
  },
);
// The only message is the request to stop.
channel.once('message', async () => {
  await service.drain();
  await service.log.flush();
  process.exit(0);
});
