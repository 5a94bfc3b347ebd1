import { exitOnBadUsage, runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { openGatewayConfigSource } from './config/index.ts';
import { ownRevocationStore } from './revocations/own-database.ts';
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
const definition = gatewayService(source, { sharing, workersAt, revocations: ownRevocationStore });
await runService(definition, { host, port, sharesPort });
