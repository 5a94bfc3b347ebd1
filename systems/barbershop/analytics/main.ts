import { variable } from 'holdfast';
import { faultsAllowedBy, nodeHost } from 'holdfast/host/node';
import { exitOnBadUsage, readVariables, runService } from 'holdfast/service';
import { limits } from './limits.ts';
import { analyticsService } from './service.ts';

const schema = {
  ETL_INTERVAL_S: variable.number(0.1, limits.intervalSMax, 'seconds').default(limits.intervalS),
};
const env = exitOnBadUsage(() => readVariables(schema, process.env));
await runService(analyticsService({ intervalMs: Math.round(env.ETL_INTERVAL_S * 1_000) }), {
  host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }),
  port: limits.port,
});
