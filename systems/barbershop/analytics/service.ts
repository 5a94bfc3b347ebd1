import { join } from 'node:path';
import { implement, variable } from 'holdfast';
import { userCheckClient } from '../chat/people.ts';
import { AnalyticsApi, BarberMetrics, BarberRow } from '../contracts/analytics.ts';
import { detailErrorBody, status } from '../responses.ts';
import { type Caller, labModeCaller, openIdentityVerifier } from '../tokens.ts';
import { UpgradeGate } from '../upgrade/gate.ts';
import { csvFile } from './csv.ts';
import { EtlPipeline } from './etl.ts';
import { internalRoutes } from './internal-routes.ts';
import { limits } from './limits.ts';
import { reportBarber, reportBarbers } from './reports.ts';
import { Warehouse } from './warehouse.ts';

/** The ETL, its warehouse and the reports. One instance owns the file, and no other service depends on it. */
export function analyticsService({ intervalMs }: { readonly intervalMs: number }) {
  return implement(AnalyticsApi, {
    env: {
      WAREHOUSE_MEMORY_MB: variable.integer(limits.memoryMb, 1_000_000, 'MiB').default(limits.memoryMb),
    },
    limits: { bodyBytesMax: limits.bodyBytesMax },
    upstreams: {
      authen: { idempotent: ['POST /barbershop.authen.v1.Authen/Check'] },
      chat: {},
      booking: {},
    },
    async start(context) {
      const file = join(context.env.dataFolder ?? '.holdfast/data/analytics', 'warehouse.duckdb');
      const check = userCheckClient(context);
      const identities = openIdentityVerifier<Caller>(context, {
        holder: async (token, isDirect) => (isDirect ? check(token.id) : token),
      });
      const warehouse = await Warehouse.open(file, context.config.WAREHOUSE_MEMORY_MB);
      const gate = new UpgradeGate(context.discovery);
      const etl = new EtlPipeline({ warehouse, checkpoints: await warehouse.checkpoints(), gate }, context);
      context.onDrain(() => void etl.close());
      return { identities, warehouse, gate, etl };
    },
    async stop({ identities, warehouse, gate, etl }) {
      await etl.close();
      identities.close();
      gate.close();
      await warehouse.close();
    },
    authenticate: ({ headers }, { state: { identities } }): Caller | Promise<Caller> =>
      identities.isLab ? labModeCaller : identities.identify(headers),
    authorize: {
      barbers: (user) => user.userType === 'admin',
      barber: (user, { id }) =>
        user.userType === 'admin' || (user.userType === 'employee' && id === `${user.id}`),
      runEtl: (user) => user.userType === 'admin',
    },
    errorBody: detailErrorBody,
    handlers: {
      async barbers({ format, ...range }, { state, response }) {
        const report = await reportBarbers(state.warehouse, range);
        if (format !== 'csv') return report;
        return csvFile(response, 'barbers', BarberRow.keyof().options, report.barbers);
      },
      async barber({ id, format, ...range }, { state, response, fail }) {
        const report = await reportBarber(state.warehouse, id, range);
        if (report === undefined) throw fail('not_found', undefined, 'Barber not found.');
        if (format !== 'csv') return report;
        return csvFile(response, `barber-${id}`, ['date', ...BarberMetrics.keyof().options], report.days);
      },
      runEtl: (_, { state }) => state.etl.run(),
      status,
    },
    schedules: {
      // The ETL logs its own failures, and the next scheduled run retries. Runs that queue behind the current
      // one are merged.
      etl: {
        everyMs: intervalMs,
        overlap: 'allow',
        effect: (_, { state }) => state.etl.run().catch(() => {}),
      },
    },
    http: (app, context) => internalRoutes(app, context.state, context),
  });
}
