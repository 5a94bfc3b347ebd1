import { toCsvDownload } from '../../contracts/files/csv.ts';
import { type AppointmentSlot, formatLocalTimeInZone } from '../../contracts/hours.ts';
import type { Report } from '../../contracts/shop.ts';
import { slotOccupyingStates } from '../../contracts/states.ts';
import { refusalError } from '../../responses.ts';
import { type AuthenticatedCaller, isOwner } from '../../tokens.ts';
import {
  type Appointment,
  allAppointments,
  type BookingDatabaseReader,
  servicesOf,
} from '../appointments.ts';
import type { BookingContext, BookingHandlers } from '../context.ts';
import { customersOf, fillAccountNames } from '../customers/customers.ts';
import { limits } from '../limits.ts';
import { totalPriceOf } from '../orders.ts';
import { dateInZone, dayMs, lengthMsOf, minuteMs, periodOfDates } from '../periods.ts';
import { barberIdsOf, barberNameOf, serviceNamesOf } from '../views.ts';
import { fetchRoster, readSettings } from './catalog.ts';
import { workingMsOf } from './working-time.ts';

const csvColumns = [
  'id',
  'start',
  'end',
  'time_zone',
  'barber',
  'customer',
  'email',
  'phone',
  'services',
  'price',
  'currency',
  'state',
  'stars',
  'note',
] as const;

const reportColumns = ['barber', 'currency', 'revenue'] as const;

/** The shop's books. Unlike the warehouse they know services, hours, currencies and every barber. */
export const reportHandlers = {
  report: readReport,

  async exportReport(range, context) {
    const { barbers, total } = await readReport(range, context);
    const { currency: shopCurrency } = await readSettings(context.database);
    const rows = [...barbers, { ...total, name: 'Total' }].flatMap(({ name, revenue }) => {
      const sums = revenue.length > 0 ? revenue : [{ currency: shopCurrency, amount: 0 }];
      return sums.map(({ currency, amount }) => ({ barber: name, currency, revenue: amount }));
    });
    return toCsvDownload(context.response, 'revenue', reportColumns, rows);
  },

  async exportVisits({ from, to }, context) {
    const { database, response } = context;
    const roster = await fetchRoster(context);
    await fillAccountNames(context);
    const { time_zone, currency } = await readSettings(database);
    const appointments = await appointmentsStartingIn(database, periodOfDates(time_zone, from, to));
    const customers = await customersOf(database, appointments);

    const rows = appointments.map((each) => {
      const { name, email, phone } = customers.get(each.customerId) ?? {};
      return {
        ...each,
        start: formatLocalTimeInZone(time_zone, each.startsAtMs),
        end: formatLocalTimeInZone(time_zone, each.endsAtMs),
        time_zone,
        barber: barberNameOf(roster, each.employeeId),
        customer: name,
        email,
        phone,
        services: serviceNamesOf(each),
        currency: each.currency ?? currency,
      };
    });
    return toCsvDownload(response, 'appointments', csvColumns, rows);
  },
} satisfies Partial<BookingHandlers>;

async function readReport(
  { from, to }: { readonly from: string; readonly to: string },
  context: BookingContext & { readonly user: AuthenticatedCaller },
): Promise<Report> {
  const { database, user } = context;
  const roster = await fetchRoster(context);
  const { time_zone: zone, currency } = await readSettings(database);
  const period = periodOfDates(zone, from, to);
  if (lengthMsOf(period) > limits.reportDaysMax * dayMs) throw refusalError('report_too_long');

  const isVisible = (id: number): boolean => isOwner(user) || id === user.id;
  const all = (await appointmentsStartingIn(database, period)).filter((each) => isVisible(each.employeeId));
  const byBarber = Map.groupBy(all, ({ employeeId }) => employeeId);

  const barbers: Report['barbers'] = [];
  for (const id of barberIdsOf(roster, [...byBarber.keys()]).filter(isVisible)) {
    const own = byBarber.get(id) ?? [];
    const booked = own.filter(isBooked);
    const firstDay = booked[0] && periodOfDates(zone, dateInZone(zone, booked[0].startsAtMs));
    const openMs = await workingMsOf(database, id, period, firstDay?.startsAtMs);
    if (openMs === 0 && own.length === 0) continue;

    barbers.push({
      id,
      name: barberNameOf(roster, id),
      open_minutes: Math.round(openMs / minuteMs),
      booked_minutes: Math.round(sumOf(booked.map((each) => lengthMsOf(each) + each.cleanupMs)) / minuteMs),
      ...takingsOf(own, currency),
    });
  }

  const byDay = Map.groupBy(all.filter(isCompleted), ({ startsAtMs }) => dateInZone(zone, startsAtMs));
  return {
    barbers,
    total: takingsOf(all, currency),
    days: [...byDay].map(([date, sales]) => ({ date, revenue: revenueOf(sales, currency) })),
    services: serviceFiguresOf(all.filter(isBooked), currency),
  };
}

function takingsOf(sales: readonly Sale[], currency: string): Report['total'] {
  const countOf = (wanted: Sale['state']): number => sales.filter(({ state }) => state === wanted).length;
  return {
    completed: countOf('completed'),
    cancelled: countOf('cancelled'),
    no_shows: countOf('no_show'),
    revenue: revenueOf(sales, currency),
  };
}

function serviceFiguresOf(booked: readonly Appointment[], shopCurrency: string): Report['services'] {
  const items = booked.flatMap((appointment) => {
    const { state, currency } = appointment;
    return priceItemsOf(appointment).map(({ name, price }) => ({ name, price, state, currency }));
  });
  const services = [...Map.groupBy(items, ({ name }) => name)].map(([name, same]) => ({
    name,
    booked: same.length,
    completed: same.filter(isCompleted).length,
    revenue: revenueOf(same, shopCurrency),
  }));
  return services.sort((one, other) => other.booked - one.booked);
}

/** The items add up to the appointment's price, also after staff have changed that. */
function priceItemsOf(appointment: Appointment): { name: string; price: number }[] {
  const services = servicesOf(appointment);
  if (services.length === 0) return [{ name: serviceNamesOf(appointment), price: appointment.price }];

  const difference = appointment.price - totalPriceOf(services);
  return difference === 0 ? services : [...services, { name: 'Price changes', price: difference }];
}

async function appointmentsStartingIn(
  from: BookingDatabaseReader,
  period: AppointmentSlot,
): Promise<Appointment[]> {
  const rows = await allAppointments(from)
    .where('starts_at_ms', '>=', period.startsAtMs)
    .where('starts_at_ms', '<', period.endsAtMs)
    .where('held_until_ms', 'is', null)
    .orderBy('starts_at_ms')
    .limit(limits.reportRowsMax + 1)
    .execute();
  if (rows.length > limits.reportRowsMax) throw refusalError('report_too_large', limits.reportRowsMax);
  return rows;
}

type Sale = Pick<Appointment, 'price' | 'currency' | 'state'>;

function revenueOf(sales: readonly Sale[], shopCurrency: string): Report['services'][number]['revenue'] {
  const byCurrency = Map.groupBy(sales.filter(isCompleted), ({ currency }) => currency ?? shopCurrency);
  return [...byCurrency].map(([currency, same]) => ({ currency, amount: totalPriceOf(same) }));
}

const isBooked = ({ state }: Sale): boolean => slotOccupyingStates.includes(state);
const isCompleted = ({ state }: Sale): boolean => state === 'completed';
const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
