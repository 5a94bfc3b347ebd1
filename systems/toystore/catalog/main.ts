import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { readCatalogEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { catalogService } from './service.ts';

const environment = exitOnBadUsage(() => readCatalogEnvironment(process.env));
await runService(
  catalogService(environment, () => process.exit(1)),
  {
    host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
    port: limits.port,
  },
);
