import type { FastifyInstance } from 'fastify';
import { type Selectable, sql } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import { exportRoute } from '../analytics/export-route.ts';
import type { Tables } from './schema.ts';

/** Exports the barbers, and no other users, for the warehouse's backfill. */
export function exportRoutes(app: FastifyInstance, context: ServiceContext<Tables>): void {
  exportRoute(app, context, {
    name: 'barbers',
    idsFrom: 'users',
    select: ([id]) => sql<Selectable<Tables['users']>>`
      SELECT id, first_name, last_name, rating_tenths FROM users
      WHERE user_type = 'employee' AND id > ${id} ORDER BY id`,
    toRow: (row) => [row.id, row.first_name, row.last_name, row.rating_tenths, false],
  });
}
