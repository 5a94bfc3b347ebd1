import type { Service, ShopBarber, ShopSettings } from '../contracts/shop.ts';
import { notFoundError, refusalError } from '../responses.ts';
import { type Appointment, servicesOf } from './appointments.ts';
import { dayMs, lengthMsOf, minuteMs } from './periods.ts';
import { type Catalog, offersService } from './shop/catalog.ts';

/** What a booking keeps, whatever the shop changes later. */
export interface Terms extends Pick<Appointment, 'price' | 'currency' | 'cleanupMs' | 'servicesJson'> {
  readonly durationMs: number;
}

export type BookableBarber = Pick<ShopBarber, 'id' | 'hours'>;

/** What a customer wants, and the barbers who can do it. */
export interface Order {
  readonly settings: ShopSettings;
  readonly options: readonly { readonly barber: BookableBarber; readonly terms: Terms }[];
  /** The appointment that is being moved, whose own time counts as free. */
  readonly replacesId?: number;
  /** Set for staff, who can give away the time of finished visits that have begun by this time. */
  readonly reusesTimeAtMs?: number;
}

/** Rounds away the error of adding binary fractions. */
export const totalPriceOf = (items: readonly { readonly price: number }[]): number =>
  Number(items.reduce((sum, { price }) => sum + price, 0).toFixed(6));

/** In a shop without services, an appointment has the length and the price in its barber's hours. */
const plainTermsOf = (hours: ShopBarber['hours'], { isSetUp, currency }: Catalog['settings']): Terms => ({
  durationMs: hours.slot_minutes * minuteMs,
  cleanupMs: 0,
  price: hours.price,
  currency: isSetUp ? currency : null,
  servicesJson: '[]',
});

/** One slot of one barber, whatever services the shop has. */
export const slotOrder = (settings: Catalog['settings'], barber: BookableBarber): Order => ({
  settings,
  options: [{ barber, terms: plainTermsOf(barber.hours, settings) }],
});

export function newOrder(
  catalog: Catalog,
  choice: { readonly service_ids: readonly number[]; readonly employee_id?: number | undefined },
): Order {
  const { settings } = catalog;
  const services = chosenServices(catalog, choice.service_ids);
  const options = barbersFor(catalog, services, choice.employee_id).map((barber) => ({
    barber,
    terms: services.length > 0 ? termsOfServices(services, settings) : plainTermsOf(barber.hours, settings),
  }));
  return { settings, options };
}

export function chosenServices(catalog: Catalog, ids: readonly number[]): Service[] {
  const services = ids.map((id) => {
    const service = catalog.services.find((each) => each.id === id);
    if (service === undefined) throw notFoundError('Service');
    return service;
  });
  if (services.length === 0 && catalog.services.length > 0) throw refusalError('no_service');

  return services;
}

export function termsOfServices(
  services: readonly Service[],
  { isSetUp, currency }: Catalog['settings'],
): Terms {
  const terms = {
    currency: isSetUp ? currency : null,
    durationMs: services.reduce((sum, { minutes }) => sum + minutes, 0) * minuteMs,
    // The chair is cleaned once, after the last service.
    cleanupMs: Math.max(0, ...services.map((each) => each.cleanup_minutes)) * minuteMs,
    price: totalPriceOf(services),
    servicesJson: JSON.stringify(services.map(({ id, name, price }) => ({ id, name, price }))),
  };
  if (terms.durationMs > dayMs) throw refusalError('longer_than_a_day');
  return terms;
}

/** An appointment keeps its length and price when it moves, and can always stay with its barber. */
export function orderToMove(
  catalog: Catalog,
  appointment: Appointment,
  employeeId: number | undefined,
): Order {
  const { id, price, currency, cleanupMs, servicesJson } = appointment;
  const terms = { durationMs: lengthMsOf(appointment), price, currency, cleanupMs, servicesJson };
  const bookedIds = servicesOf(appointment).map((each) => each.id);
  const required =
    employeeId === appointment.employeeId
      ? []
      : catalog.services.filter((each) => bookedIds.includes(each.id));

  const options = barbersFor(catalog, required, employeeId).map((barber) => ({ barber, terms }));
  return { settings: catalog.settings, options, replacesId: id };
}

function barbersFor(
  { barbers }: Catalog,
  services: readonly Service[],
  employeeId: number | undefined,
): ShopBarber[] {
  if (employeeId === undefined)
    return barbers.filter(({ id }) => services.every((service) => offersService(service, id)));

  const barber = barbers.find(({ id }) => id === employeeId);
  if (barber === undefined) throw notFoundError('Barber');
  const missing = services.find((service) => !offersService(service, employeeId));
  if (missing !== undefined) throw refusalError('service_not_offered', barber.name, missing.name);
  return [barber];
}
