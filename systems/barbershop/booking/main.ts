import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { runService } from 'holdfast/service';
import { brokenHandlers } from './broken.ts';
import { limits } from './limits.ts';
import { bookingService } from './service.ts';

await runService(bookingService(brokenHandlers(process.env.HOLDFAST_BREAK)), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: limits.port,
});
