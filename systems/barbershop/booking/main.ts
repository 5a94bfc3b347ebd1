import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { runService } from 'holdfast/service';
import { limits } from './limits.ts';
import { booking } from './service.ts';

await runService(booking, {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: limits.port,
});
