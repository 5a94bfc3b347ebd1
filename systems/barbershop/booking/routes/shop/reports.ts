import { toCsvDownload } from '../../../contracts/files/csv.ts';
import { formatLocalTimeInZone } from '../../../contracts/hours.ts';
import type { Report } from '../../../contracts/shop.ts';
import { refusalError } from '../../../responses.ts';
import { type AuthenticatedCaller, isOwner } from '../../../tokens.ts';
import { fillAccountNames } from '../../actions/accounts.ts';
import type { BookingContext, BookingHandlers } from '../../actions/context.ts';
import { fetchRoster } from '../../actions/roster.ts';
import { serviceNamesOf } from '../../core/appointment.ts';
import { dayMs, lengthMsOf, minuteMs } from '../../core/periods.ts';
import { isBooked, isCompleted, revenueOf, serviceFiguresOf, takingsOf } from '../../core/prices.ts';
import { dateInZone, periodOfDates } from '../../dates.ts';
import { limits } from '../../limits.ts';
import { appointmentsStartingIn } from '../../store/appointments.ts';
import { readSettings } from '../../store/catalog.ts';
import { customersOf } from '../../store/customers.ts';
import { workingMsOf } from '../../store/hours.ts';
import { barberIdsOf, barberNameOf } from '../../views.ts';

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
const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
