import type { FastifyInstance } from 'fastify';
import { type Selectable, sql } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import { addTableExportRoute } from '../table-export.ts';
import type { AuthenTables } from './schema.ts';

/** Exports the barbers for the warehouse's backfill. An owner is one from their first rated visit on. */
export function addBarberExportRoutes(app: FastifyInstance, context: ServiceContext<AuthenTables>): void {
  addTableExportRoute(app, context, {
    name: 'barbers',
    idsFrom: 'users',
    select: ([id]) => sql<Selectable<AuthenTables['users']>>`
      SELECT id, first_name, last_name, rating_tenths FROM users
      WHERE (user_type = 'employee' OR rating_count > 0) AND id > ${id} ORDER BY id`,
    toRow: (row) => [row.id, row.first_name, row.last_name, row.rating_tenths, false],
  });
}
