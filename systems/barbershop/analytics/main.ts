import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { readAnalyticsEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { analyticsService } from './service.ts';

const environment = exitOnBadUsage(() => readAnalyticsEnvironment(process.env));

await runService(analyticsService(environment), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: limits.port,
});
