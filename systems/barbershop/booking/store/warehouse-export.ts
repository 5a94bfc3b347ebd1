import type { FastifyInstance } from 'fastify';
import { type Selectable, sql } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import { addTableExportRoute } from '../../table-export.ts';
import { isNoHold } from './appointment-rows.ts';
import type { BookingTables } from './schema.ts';

/** Exports the appointments for the warehouse's backfill. */
export function addAppointmentExportRoutes(
  app: FastifyInstance,
  context: ServiceContext<BookingTables>,
): void {
  addTableExportRoute(app, context, {
    name: 'appointments',
    idsFrom: 'appointments',
    select: ([id]) => sql<Selectable<BookingTables['appointments']>>`
      SELECT id, customer_id, employee_id, starts_at_ms, price, state FROM appointments
      WHERE id > ${id} AND ${isNoHold} ORDER BY id`,
    toRow: (row) => [row.id, row.customer_id, row.employee_id, row.starts_at_ms, row.price, row.state],
  });
}
