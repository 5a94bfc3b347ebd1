import { flushCompileCache } from 'node:module';
import { runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { registryService } from './service.ts';

// Writes the compile cache now. `holdfast up` starts the other processes once the registry is ready, so on a
// first start they find most of their code cached, and do not all write the same files when they exit.
flushCompileCache();

// Nearly all requests are lease renewals, whose traces matter only if they fail or are slow.
process.env.OTEL_TRACES_SAMPLER ??= 'parentbased_always_off';

await runService(registryService(), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: 8500,
});
