import { join } from 'node:path';
import { implement, variable } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import { AnalyticsApi, BarberMetrics, BarberMetricsRow } from '../contracts/analytics.ts';
import { toCsvDownload } from '../contracts/files/csv.ts';
import { detailErrorBody, handleStatusRequest } from '../responses.ts';
import { type AuthenticatedCaller, isOfManagedAccount, openIdentityVerifier } from '../tokens.ts';
import { createGrpcUserLookup } from '../user-lookup.ts';
import { EtlPipeline } from './etl.ts';
import { watchHistory } from './history-watch.ts';
import { addEtlAdminRoutes } from './internal-routes.ts';
import { limits } from './limits.ts';
import { WarehouseClient } from './warehouse-client.ts';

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
    start: (context) => openAnalytics(context, context.config.WAREHOUSE_MEMORY_MB),
    async stop({ identities, warehouse, etl }) {
      await etl.close();
      identities.close();
      await warehouse.close();
    },
    authenticate: ({ headers }, { state: { identities } }): Promise<AuthenticatedCaller> =>
      identities.isLab ? identities.admitLabCaller() : identities.identify(headers),
    authorize: {
      barbers: (user) => user.userType === 'admin',
      barber: (user, { id }) =>
        user.userType === 'admin' || (user.userType === 'employee' && id === `${user.id}`),
      runEtl: (user) => user.userType === 'admin',
    },
    errorBody: detailErrorBody,
    handlers: {
      async barbers({ format, ...range }, { state, response }) {
        // The time is read first, because a run that completes during the query may be missing from it.
        const { asOf } = state.etl;
        const barbers = await state.warehouse.call('allBarbersReport', range);
        if (format !== 'csv') return { as_of: asOf, barbers };
        return toCsvDownload(response, 'barbers', BarberMetricsRow.keyof().options, barbers);
      },
      async barber({ id, format, ...range }, { state, response, fail }) {
        const { asOf } = state.etl;
        const report = await state.warehouse.call('barberReport', id, range);
        if (report === undefined) throw fail('not_found', undefined, 'Barber not found.');
        if (format !== 'csv') return { as_of: asOf, ...report };
        return toCsvDownload(
          response,
          `barber-${id}`,
          ['date', ...BarberMetrics.keyof().options],
          report.days,
        );
      },
      runEtl: (_, { state }) => state.etl.run(),
      status: handleStatusRequest,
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
    http: (app, context) => addEtlAdminRoutes(app, context.state, context),
  });
}

/** Opens the warehouse and the components that use it. The ETL stops as soon as the service drains. */
async function openAnalytics(context: ServiceContext, memoryMb: number) {
  const file = join(context.env.dataFolder ?? '.holdfast/data/analytics', 'warehouse.duckdb');
  const check = createGrpcUserLookup(context);
  const identities = openIdentityVerifier<AuthenticatedCaller>(context, {
    holder: async (token, isDirect) => (isDirect || isOfManagedAccount(token) ? check(token.id) : token),
  });
  const { warehouse, checkpoints } = await WarehouseClient.open({ file, memoryMb }, context.host);
  const etl = new EtlPipeline({ warehouse, checkpoints }, context);
  context.onDrain(() => void etl.close());
  watchHistory(file, context);
  return { identities, warehouse, etl };
}
