import { Refusal } from '../../contracts/refusals.ts';
import { offersService, serviceOfBarber } from '../../contracts/services.ts';
import type { Service, ShopBarber, ShopSettings } from '../../contracts/shop.ts';
import { type Appointment, servicesOf } from './appointment.ts';
import { dayMs, lengthMsOf, minuteMs } from './periods.ts';
import { totalPriceOf } from './prices.ts';

/** What can be booked, with whom, and by which rules. */
export interface Catalog {
  readonly settings: StoredSettings;
  readonly services: Service[];
  readonly barbers: ShopBarber[];
}

export type StoredSettings = ShopSettings & { readonly isSetUp: boolean };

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
  /** The appointment that leaves its time in the same swap, which therefore counts as free too. */
  readonly swapsWithId?: number;
  /** Set for staff, who can give away the time of finished visits that have begun by this time. */
  readonly reusesTimeAtMs?: number;
  /** Set for staff, who can also book beyond the time for which a barber's private calendars were read. */
  readonly ignoresHorizon?: boolean;
}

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
): Order | Refusal {
  const { settings } = catalog;
  const services = chosenServices(catalog, choice.service_ids);
  if (services instanceof Refusal) return services;

  const barbers = barbersFor(catalog, services, choice.employee_id);
  if (barbers instanceof Refusal) return barbers;

  const options = [];
  for (const barber of barbers) {
    const terms =
      services.length > 0
        ? termsOfServices(services, barber.id, settings)
        : plainTermsOf(barber.hours, settings);
    if (terms instanceof Refusal) return terms;
    options.push({ barber, terms });
  }
  return { settings, options };
}

export function chosenServices({ services }: Catalog, ids: readonly number[]): Service[] | Refusal {
  if (ids.length === 0 && services.length > 0) return new Refusal('no_service');

  const chosen = ids.flatMap((id) => services.filter((each) => each.id === id));
  return chosen.length === ids.length ? chosen : new Refusal('not_found', 'Service');
}

export function termsOfServices(
  chosen: readonly Service[],
  barberId: number,
  { isSetUp, currency }: Catalog['settings'],
): Terms | Refusal {
  const services = chosen.map((service) => serviceOfBarber(service, barberId));
  const terms = {
    currency: isSetUp ? currency : null,
    durationMs: services.reduce((sum, { minutes }) => sum + minutes, 0) * minuteMs,
    // The chair is cleaned once, after the last service.
    cleanupMs: Math.max(0, ...services.map((each) => each.cleanup_minutes)) * minuteMs,
    price: totalPriceOf(services),
    servicesJson: JSON.stringify(services.map(({ id, name, price }) => ({ id, name, price }))),
  };
  if (terms.durationMs > dayMs) return new Refusal('longer_than_a_day');
  return terms;
}

/** An appointment keeps its length and price when it moves, and can always stay with its barber. */
export function orderToMove(
  catalog: Catalog,
  appointment: Appointment,
  employeeId: number | undefined,
): Order | Refusal {
  const { id, price, currency, cleanupMs, servicesJson } = appointment;
  const terms = { durationMs: lengthMsOf(appointment), price, currency, cleanupMs, servicesJson };
  const bookedIds = servicesOf(appointment).map((each) => each.id);
  const required =
    employeeId === appointment.employeeId
      ? []
      : catalog.services.filter((each) => bookedIds.includes(each.id));

  const barbers = barbersFor(catalog, required, employeeId);
  if (barbers instanceof Refusal) return barbers;

  const options = barbers.map((barber) => ({ barber, terms }));
  return { settings: catalog.settings, options, replacesId: id };
}

/** A customer who changes to a barber with another price or duration gets that barber's terms. */
export function orderToReschedule(
  catalog: Catalog,
  appointment: Appointment,
  employeeId: number | undefined,
): Order | Refusal {
  const order = orderToMove(catalog, appointment, employeeId);
  if (order instanceof Refusal) return order;

  const present = currentTermsOf(catalog, appointment, appointment.employeeId);
  const options = order.options.map(({ barber, terms: booked }) => {
    const own = currentTermsOf(catalog, appointment, barber.id);
    const isAlike = own?.price === present?.price && own?.durationMs === present?.durationMs;
    return { barber, terms: own === undefined || isAlike ? booked : own };
  });
  return { ...order, options };
}

/** What the appointment's services cost with a barber today. Undefined if it has none, or one is gone. */
export function currentTermsOf(
  catalog: Catalog,
  appointment: Appointment,
  barberId: number,
): Terms | undefined {
  const bookedIds = servicesOf(appointment).map(({ id }) => id);
  const services = chosenServices(catalog, bookedIds);
  if (services instanceof Refusal || services.length === 0) return undefined;

  const terms = termsOfServices(services, barberId, catalog.settings);
  return terms instanceof Refusal ? undefined : terms;
}

/** Gives each barber their shortest service, counting the clean-up time. */
export function orderOfShortestServices(catalog: Catalog): Order {
  const options = catalog.barbers.flatMap(({ id }) => {
    const [shortest] = catalog.services
      .filter((service) => offersService(service, id))
      .map((service) => serviceOfBarber(service, id))
      .sort((one, other) => one.minutes + one.cleanup_minutes - other.minutes - other.cleanup_minutes);
    const order = newOrder(catalog, { service_ids: shortest ? [shortest.id] : [], employee_id: id });
    return order instanceof Refusal ? [] : order.options;
  });
  return { settings: catalog.settings, options };
}

function barbersFor(
  { barbers }: Catalog,
  services: readonly Service[],
  employeeId: number | undefined,
): ShopBarber[] | Refusal {
  if (employeeId === undefined)
    return barbers.filter(({ id }) => services.every((service) => offersService(service, id)));

  const barber = barbers.find(({ id }) => id === employeeId);
  if (barber === undefined) return new Refusal('not_found', 'Barber');
  const missing = services.find((service) => !offersService(service, employeeId));
  if (missing !== undefined) return new Refusal('service_not_offered', barber.name, missing.name);
  return [barber];
}
