import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, readVariables, runService, variable } from 'holdfast/service';
import { limits } from './limits.ts';
import { bookingService } from './service.ts';

const schema = {
  BOOKING_CONFIRM_S: variable.number(0, limits.confirmSMax, 'seconds').default(limits.confirmS),
};
const env = exitOnBadUsage(() => readVariables(schema, process.env));
await runService(bookingService({ confirmMs: env.BOOKING_CONFIRM_S * 1_000 }), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: limits.port,
});
