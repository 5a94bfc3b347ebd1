import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { readKvsEnvironment } from './environment.ts';
import { kvsService } from './service.ts';

const environment = exitOnBadUsage(() => readKvsEnvironment(process.env));
await runService(kvsService({ environment, end: () => process.exit(1) }), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: environment.port,
  listenOn: environment.listenOn,
});
