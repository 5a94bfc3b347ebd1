import { enforce, permissionDeniedError } from '../../../responses.ts';
import type { AuthenticatedCaller } from '../../../tokens.ts';
import { firstFreeDay, freeDays } from '../../actions/availability.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { DeskAccess } from '../../actions/desk-access.ts';
import { newOrder, type Order, orderToMove } from '../../core/orders.ts';
import { dateInZone } from '../../dates.ts';
import { limits } from '../../limits.ts';
import { readCatalog } from '../../store/catalog.ts';

/** The free times that staff can give away. */
export const deskTimeHandlers = {
  async deskTimes({ date, ...choice }, context) {
    const order = await deskOrderOf(choice, context);
    const [day] = await freeDays(context.database, order, date, 1, nowMsOf(context));
    return day?.times ?? [];
  },

  async deskNextTime(choice, context) {
    const order = await deskOrderOf(choice, context);
    const nowMs = nowMsOf(context);
    const today = dateInZone(order.settings.time_zone, nowMs);
    const day = await firstFreeDay(context.database, order, today, limits.searchedWeeksMax, nowMs);
    return { starts_at: day?.times[0] ?? null };
  },
} satisfies Partial<BookingHandlers>;

interface DeskChoice {
  readonly employee_id: number;
  readonly service_ids: readonly number[];
  readonly visit_id?: number | undefined;
}

/** Staff are not bound by the notice or the horizon. */
async function deskOrderOf(
  { visit_id: visitId, ...choice }: DeskChoice,
  context: BookingContext & { readonly user: AuthenticatedCaller },
): Promise<Order> {
  const { database } = context;
  const access = await DeskAccess.of(context);
  if (!access.covers(choice.employee_id)) throw permissionDeniedError();

  const catalog = await readCatalog(database, access.roster);
  const moved = visitId === undefined ? undefined : await access.requireAppointment(database, visitId);
  const order = enforce(
    moved ? orderToMove(catalog, moved, choice.employee_id) : newOrder(catalog, choice),
  );

  const settings = { ...order.settings, notice_minutes: 0, horizon_days: null };
  return { ...order, settings, reusesTimeAtMs: nowMsOf(context), ignoresHorizon: true };
}
