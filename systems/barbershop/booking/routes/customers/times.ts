import type { Access, Quote } from '../../../contracts/visits.ts';
import { enforce } from '../../../responses.ts';
import type { CustomerContext } from '../../actions/admission.ts';
import { firstFreeDay, freeWeek } from '../../actions/availability.ts';
import { placeOnline } from '../../actions/book.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { fetchRoster } from '../../actions/roster.ts';
import {
  type Catalog,
  newOrder,
  type Order,
  orderOfShortestServices,
  orderToReschedule,
} from '../../core/orders.ts';
import { quoteOf } from '../../core/quotes.ts';
import { dateInZone } from '../../dates.ts';
import { limits } from '../../limits.ts';
import { readCatalog } from '../../store/catalog.ts';
import { requireOwn } from './visits.ts';

/** When a customer can come, and on which terms. */
export const timeHandlers = {
  async times({ from, ...choice }, context) {
    const order = enforce(newOrder(await fetchCatalog(context), choice));
    return freeWeek(context.database, order, from, nowMsOf(context));
  },

  async nextTimes(choice, context) {
    const catalog = await fetchCatalog(context);
    const { settings, options } =
      choice.service_ids.length === 0
        ? orderOfShortestServices(catalog)
        : enforce(newOrder(catalog, choice));
    const nowMs = nowMsOf(context);
    const today = dateInZone(settings.time_zone, nowMs);

    const found = [];
    for (const option of options) {
      const order = { settings, options: [option] };
      const day = await firstFreeDay(context.database, order, today, limits.searchedWeeksMax, nowMs);
      found.push({ employee_id: option.barber.id, starts_at: day?.times[0] ?? null });
    }
    return found;
  },

  quote: async (input, context) =>
    quoteAt(input.starts_at, enforce(newOrder(await fetchCatalog(context), input)), context),

  otherTimes: async (input, context) =>
    freeWeek(context.database, await orderOfMove(input, context), input.from, nowMsOf(context)),

  quoteMove: async (input, context) => quoteAt(input.starts_at, await orderOfMove(input, context), context),
} satisfies Partial<BookingHandlers>;

const fetchCatalog = async (context: BookingContext): Promise<Catalog> =>
  readCatalog(context.database, await fetchRoster(context));

const quoteAt = async (startsAt: string, order: Order, context: BookingContext): Promise<Quote> =>
  quoteOf(await placeOnline(context.database, order, Date.parse(startsAt), context), order.settings);

async function orderOfMove(
  input: Access & { readonly employee_id?: number | undefined },
  context: CustomerContext,
): Promise<Order> {
  const appointment = await requireOwn(context.database, input, context);
  return enforce(orderToReschedule(await fetchCatalog(context), appointment, input.employee_id));
}
