import { flushCompileCache } from 'node:module';
import { runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { registryService } from './service.ts';

// `up` starts the others once this is ready. At the very first start they find most of their code compiled
// then, and do not all write the same files as they end.
flushCompileCache();

await runService(registryService(), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 8500,
});
