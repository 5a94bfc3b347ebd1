import { join } from 'node:path';
import { withJobs } from 'holdfast/jobs';
import { defineService, variable } from 'holdfast/service';
import { UpgradeGate } from '../upgrade/gate.ts';
import { Etl } from './etl.ts';
import { internalRoutes } from './internal-routes.ts';
import { limits } from './limits.ts';
import { analyticsRoutes } from './routes.ts';
import { Warehouse } from './warehouse.ts';

/** The ETL, its warehouse and the reports. One instance owns the file, and no other service depends on it. */
export function analyticsService({ intervalMs }: { readonly intervalMs: number }) {
  const opened = Promise.withResolvers<Etl>();
  const service = defineService({
    name: 'analytics',
    env: {
      WAREHOUSE_MEMORY_MB: variable.integer(limits.memoryMb, 1_000_000, 'MiB').default(limits.memoryMb),
    },
    errorBody: ({ message }) => ({ detail: message }),
    limits: { bodyBytesMax: limits.bodyBytesMax },
    upstreams: {
      authen: { idempotent: ['POST /barbershop.authen.v1.Authen/Check'] },
      chat: {},
      booking: {},
    },
    async http(app, context) {
      const { config, env } = context;
      const file = join(env.dataFolder ?? '.holdfast/data/analytics', 'warehouse.duckdb');
      const warehouse = await Warehouse.open(file, config.WAREHOUSE_MEMORY_MB);
      const gate = new UpgradeGate(context.discovery);
      const checkpoints = await warehouse.checkpoints();
      const etl = new Etl({ warehouse, checkpoints, gate }, context);
      opened.resolve(etl);
      context.onDrain(() => void etl.close());
      app.addHook('onClose', async () => {
        await etl.close();
        gate.close();
        await warehouse.close();
      });
      analyticsRoutes(app, { warehouse, etl }, context);
      internalRoutes(app, { warehouse, etl }, context);
    },
  });
  // The ETL logs its own failures, and the next run is their retry. Runs that wait for it share one.
  const effect = async () => (await opened.promise).run().catch(() => {});
  return withJobs(service, { schedules: { etl: { everyMs: intervalMs, overlap: 'allow', effect } } });
}
