import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { readOrderServiceEnvironment } from './environment.ts';
import { orderService } from './service.ts';

const environment = exitOnBadUsage(() => readOrderServiceEnvironment(process.env));
await runService(
  orderService(environment, () => process.exit(1)),
  {
    host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
    port: environment.port,
    listenOn: environment.listenOn,
  },
);
