import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, runService } from 'holdfast/service';
import { echoServiceB } from './service.ts';
import { readCallProtocol } from './via.ts';

const via = exitOnBadUsage(() => readCallProtocol(process.argv.slice(2), process.env));
await runService(echoServiceB({ via }), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 8081,
});
