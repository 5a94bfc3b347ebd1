import { runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { collectorService } from './service.ts';

await runService(collectorService(), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 4318,
});
