import type { Report } from '../../contracts/shop.ts';
import { slotOccupyingStates } from '../../contracts/states.ts';
import { type Appointment, serviceNamesOf, servicesOf } from './appointment.ts';

/** Rounds away the error of adding binary fractions. */
export const totalPriceOf = (items: readonly { readonly price: number }[]): number =>
  Number(items.reduce((sum, { price }) => sum + price, 0).toFixed(6));

type Sale = Pick<Appointment, 'price' | 'currency' | 'state'>;

export const isBooked = ({ state }: Sale): boolean => slotOccupyingStates.includes(state);

export const isCompleted = ({ state }: Sale): boolean => state === 'completed';

export function revenueOf(
  sales: readonly Sale[],
  shopCurrency: string,
): Report['services'][number]['revenue'] {
  const byCurrency = Map.groupBy(sales.filter(isCompleted), ({ currency }) => currency ?? shopCurrency);
  return [...byCurrency].map(([currency, same]) => ({ currency, amount: totalPriceOf(same) }));
}

export function takingsOf(sales: readonly Sale[], currency: string): Report['total'] {
  const countOf = (wanted: Sale['state']): number => sales.filter(({ state }) => state === wanted).length;
  return {
    completed: countOf('completed'),
    cancelled: countOf('cancelled'),
    no_shows: countOf('no_show'),
    revenue: revenueOf(sales, currency),
  };
}

export function serviceFiguresOf(booked: readonly Appointment[], shopCurrency: string): Report['services'] {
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
