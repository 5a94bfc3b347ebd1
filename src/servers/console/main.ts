import { runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { consoleService } from './service.ts';

await runService(consoleService(), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 8600,
});
