import { exitOnBadUsage, runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { openGatewayConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { readPortSharingSettings } from './workers/port-sharing.ts';
import { createCrossWorkerState } from './workers/sharing.ts';

const opened = await openGatewayConfigSource(process.env).then(
  (source) => () => source,
  (error) => () => {
    throw error;
  },
);
const source = exitOnBadUsage(opened);
const { workers, port, sharesPort } = exitOnBadUsage(() => readPortSharingSettings(process.env));
const host = nodeHost({ faultsAllowed: faultsAllowedBy(process.env) });
const sharing = await createCrossWorkerState(workers, host.random);
const workersAt = workers > 1 ? port : undefined;
await runService(gatewayService(source, { sharing, workersAt }), { host, port, sharesPort });
