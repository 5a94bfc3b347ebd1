import { flushCompileCache } from 'node:module';
import { runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { registryService } from './service.ts';

// `up` starts the other processes once this one is ready. On the first start they then find most of their
// code in the compile cache, and do not all write the same files when they exit.
flushCompileCache();

await runService(registryService(), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 8500,
});
