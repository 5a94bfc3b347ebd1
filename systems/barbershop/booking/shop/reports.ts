import { toCsvDownload } from '../../analytics/csv.ts';
import type { Report } from '../../contracts/shop.ts';
import { isOwner } from '../../tokens.ts';
import {
  type Appointment,
  allAppointments,
  type BookingDatabaseReader,
  servicesOf,
} from '../appointments.ts';
import type { BookingHandlers } from '../context.ts';
import { customersOf, fillAccountNames } from '../customers/customers.ts';
import { invalidError } from '../errors.ts';
import { type AppointmentSlot, formatLocalTimeInZone } from '../hours.ts';
import { limits } from '../limits.ts';
import { totalPriceOf } from '../orders.ts';
import { dateInZone, dayMs, lengthMsOf, minuteMs, periodOfDates } from '../periods.ts';
import { slotOccupyingStates } from '../states.ts';
import { barberNameOf, serviceNamesOf } from '../views.ts';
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

/** Figures that need services, hours or names, none of which the warehouse has. */
export const reportHandlers = {
  async report({ from, to }, context) {
    const { database, user } = context;
    const roster = await fetchRoster(context);
    const settings = await readSettings(database);
    const period = periodOfDates(settings.time_zone, from, to);
    if (lengthMsOf(period) > limits.reportDaysMax * dayMs) throw invalidError('Choose a year or less.');

    const isVisible = (id: number): boolean => isOwner(user) || id === user.id;

    const booked = (await appointmentsStartingIn(database, period)).filter(
      (each) => isVisible(each.employeeId) && slotOccupyingStates.includes(each.state),
    );

    const items = booked.flatMap((appointment) => {
      const services = servicesOf(appointment);
      const parts =
        services.length > 0 ? services : [{ name: serviceNamesOf(appointment), price: appointment.price }];
      return parts.map(({ name, price }) => ({
        name,
        price,
        state: appointment.state,
        currency: appointment.currency,
      }));
    });
    const services = [...Map.groupBy(items, ({ name }) => name)].map(([name, same]) => ({
      name,
      booked: same.length,
      completed: same.filter(isCompleted).length,
      revenue: revenueOf(same, settings.currency),
    }));

    const rows: Report['barbers'] = [];
    for (const { id, name } of roster.staff.filter((member) => isVisible(member.id))) {
      const own = booked.filter(({ employeeId }) => employeeId === id);
      const firstDay =
        own[0] && periodOfDates(settings.time_zone, dateInZone(settings.time_zone, own[0].startsAtMs));
      const openMs = await workingMsOf(database, id, period, firstDay?.startsAtMs);
      const bookedMs = sumOf(own.map((each) => lengthMsOf(each) + each.cleanupMs));
      if (openMs + bookedMs === 0) continue;

      rows.push({
        id,
        name,
        open_minutes: Math.round(openMs / minuteMs),
        booked_minutes: Math.round(bookedMs / minuteMs),
        revenue: revenueOf(own, settings.currency),
      });
    }
    return { services: services.sort((one, other) => other.booked - one.booked), barbers: rows };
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
  if (rows.length > limits.reportRowsMax)
    throw invalidError(`These days have over ${limits.reportRowsMax} appointments. Choose fewer days.`);
  return rows;
}

type Sale = Pick<Appointment, 'price' | 'currency' | 'state'>;

function revenueOf(sales: readonly Sale[], shopCurrency: string): Report['services'][number]['revenue'] {
  const byCurrency = Map.groupBy(sales.filter(isCompleted), ({ currency }) => currency ?? shopCurrency);
  return [...byCurrency].map(([currency, same]) => ({ currency, amount: totalPriceOf(same) }));
}

const isCompleted = ({ state }: Sale): boolean => state === 'completed';
const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
