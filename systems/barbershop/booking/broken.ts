// Deliberate bugs, which show that the simulation can fail. `HOLDFAST_BREAK` enables one where faults are on.
import { must } from 'holdfast/std';
import { enforce } from '../responses.ts';
import { placeOrder } from './actions/availability.ts';
import { updateAppointment } from './actions/changes.ts';
import type { BookingHandlers } from './actions/context.ts';
import { moveAppointment } from './actions/move.ts';
import { fetchRoster } from './actions/roster.ts';
import { orderToMove } from './core/orders.ts';
import { customerHandlers } from './routes/customers/visits.ts';
import { findAppointment } from './store/appointments.ts';
import { readCatalog } from './store/catalog.ts';

/** Returns the handlers that replace the real ones while this bug is enabled. */
export const brokenHandlers = (bug: string | undefined): Partial<BookingHandlers> =>
  bug === 'overlap' || bug === 'lost-booking' ? { reschedule } : {};

/**
 * With `overlap`, the new time is checked only before the transaction. With `lost-booking`, the old time is
 * given up in a transaction of its own. Both work as long as nothing else happens in between.
 */
const reschedule: BookingHandlers['reschedule'] = async (input, context) => {
  const { database, env } = context;

  const { id } = await customerHandlers.visit(input, context);
  const appointment = must(await findAppointment(database, id), 'the appointment');
  const order = enforce(
    orderToMove(await readCatalog(database, await fetchRoster(context)), appointment, input.employee_id),
  );
  const checked = await placeOrder(database, order, Date.parse(input.starts_at));

  if (env.broken === 'overlap')
    return database.transaction().execute((tx) => moveAppointment(tx, appointment, checked, context));

  await database.transaction().execute((tx) => updateAppointment(tx, appointment, { state: 'cancelled' }));
  return database.transaction().execute(async (tx) => {
    await moveAppointment(tx, appointment, await placeOrder(tx, order, checked.startsAtMs), context);
    await updateAppointment(tx, appointment, { state: appointment.state });
  });
};
