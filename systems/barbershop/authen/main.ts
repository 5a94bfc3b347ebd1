import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { readAuthenEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { authenService } from './service.ts';

const environment = exitOnBadUsage(() => readAuthenEnvironment(process.env));
await runService(authenService(environment), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: limits.port,
});
