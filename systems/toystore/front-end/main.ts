import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { readFrontEndEnvironment } from './environment.ts';
import { frontEndService } from './service.ts';

const environment = exitOnBadUsage(() => readFrontEndEnvironment(process.env));
await runService(frontEndService(environment), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 8100,
});
