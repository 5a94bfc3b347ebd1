import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { parseDelayArgument } from './delay.ts';
import { echoServiceA } from './service.ts';

const delaySeconds = exitOnBadUsage(() => parseDelayArgument(process.argv.slice(2)));
await runService(echoServiceA({ delaySeconds }), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 8080,
});
