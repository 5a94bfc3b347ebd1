// The thread of the gateway's transaction coordinator.

import { parentPort, workerData } from 'node:worker_threads';
import {
  announcedHost,
  httpBaseUrlOf,
  parseEnvironment,
  reachableHostOf,
  startService,
} from '../../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../../foundation/host/node/index.ts';
import { describeError, HoldfastError, must } from '../../../foundation/std/index.ts';
import { enableTypeScript } from '../../../foundation/typescript/index.ts';
import { gatewayCoordinatorService } from './service.ts';
import type { CoordinatorStartupMessage, CoordinatorThreadData } from './wire.ts';

const channel = must(parentPort, 'channel to the gateway');
const report = (message: CoordinatorStartupMessage): void => channel.postMessage(message);
let isReported = false;
const onStuckCount = (count: number): void => {
  if (isReported) channel.postMessage(count);
};
const { messagePort, ...config } = workerData as CoordinatorThreadData;
const host = nodeHost({ faultsAllowed: faultsAllowedBy(process.env) });
host.messages?.forwardTo(messagePort);
try {
  // The coordinator listens on loopback if only this machine needs it, even when the gateway is public.
  const local = announcedHost(parseEnvironment(process.env)) === '127.0.0.1' && { HOST: '127.0.0.1' };
  const definition = gatewayCoordinatorService(config, onStuckCount, (url) => {
    enableTypeScript();
    return import(url);
  });
  const service = await startService(definition, {
    host,
    isAuxiliary: true,
    env: { ...process.env, ...local, PORT: '0', HOLDFAST_INSTANCE: undefined },
  });
  channel.once('message', async () => {
    await service.drain();
    await service.log.flush();
    process.exit(0);
  });
  report({ address: httpBaseUrlOf(reachableHostOf(service.host), service.port) });
  isReported = true;
} catch (error) {
  // A database that cannot be opened gives `failed_precondition`, and may become available later.
  const mayRecover = error instanceof HoldfastError && error.code === 'failed_precondition';
  report({ error: describeError(error), mayRecover });
}
