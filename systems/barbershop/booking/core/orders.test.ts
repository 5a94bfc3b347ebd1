import { expect, it } from 'vitest';
import { Refusal } from '../../contracts/refusals.ts';
import { serviceNamesOf, servicesOf } from './appointment.ts';
import { newOrder, orderOfShortestServices, orderToMove, orderToReschedule, slotOrder } from './orders.ts';
import { barber, minutes, visit } from './testing/examples.ts';

const catalog = {
  settings: { isSetUp: true, currency: 'GBP' },
  barbers: [barber(1), barber(2)],
  services: [
    {
      id: 1,
      name: 'Cut',
      minutes: 30,
      cleanup_minutes: 10,
      price: 20.1,
      barber_ids: null,
      barber_terms: [],
    },
    {
      id: 2,
      name: 'Colour',
      minutes: 480,
      cleanup_minutes: 5,
      price: 10.2,
      barber_ids: [2],
      barber_terms: [],
    },
  ],
};
const barbersOf = ({ options }) => options.map((option) => option.barber.id);

it('adds up lengths and prices, and cleans the chair once', () => {
  const [{ terms }] = newOrder(catalog, { service_ids: [1, 2] }).options;
  expect(terms).toMatchObject({
    durationMs: minutes(510),
    cleanupMs: minutes(10),
    price: 30.3,
    currency: 'GBP',
  });
  expect(servicesOf(terms)[1]).toEqual({ id: 2, name: 'Colour', price: 10.2 });
  expect(serviceNamesOf(terms)).toBe('Cut + Colour');
});

it.each([
  [[1], undefined, [1, 2]],
  [[1], 2, [2]],
  [[1, 2], undefined, [2]],
  [[2, 2, 2], 2, [2]],
])('offers the services %j of barber %s with %j', (service_ids, employee_id, ids) => {
  expect(barbersOf(newOrder(catalog, { service_ids, employee_id }))).toEqual(ids);
});

it.each([
  [[], 1, new Refusal('no_service')],
  [[1, 9], 1, new Refusal('not_found', 'Service')],
  [[1], 9, new Refusal('not_found', 'Barber')],
  [[1, 2], 1, new Refusal('service_not_offered', 'Barber 1', 'Colour')],
  [[2, 2, 2, 1], 2, new Refusal('longer_than_a_day')],
])('refuses the services %j of barber %i', (service_ids, employee_id, refusal) => {
  expect(newOrder(catalog, { service_ids, employee_id })).toEqual(refusal);
});

it("takes the terms from the barber's hours in a shop that is not set up", () => {
  const settings = { isSetUp: false, currency: 'EUR' };
  const order = newOrder({ ...catalog, settings, services: [] }, { service_ids: [], employee_id: 1 });
  expect(order).toEqual(slotOrder(settings, barber(1)));
  expect(order.options[0].terms).toEqual({
    durationMs: minutes(30),
    cleanupMs: 0,
    price: 15,
    currency: null,
    servicesJson: '[]',
  });
});

it('keeps the terms of a visit that moves, and lets it stay with a barber who dropped its service', () => {
  const colour = visit(10, 55, { id: 5, price: 7, servicesJson: '[{"id":2}]' });
  expect(orderToMove(catalog, colour, 1)).toMatchObject({
    replacesId: 5,
    options: [{ terms: { durationMs: minutes(45), price: 7, currency: 'EUR' } }],
  });
  expect(barbersOf(orderToMove(catalog, colour, undefined))).toEqual([2]);
  expect(barbersOf(orderToMove(catalog, visit(0, 30), undefined))).toEqual([1, 2]);
  expect(orderToMove(catalog, { ...colour, employeeId: 2 }, 1).code).toBe('service_not_offered');
});

const ownTerms = [
  { employee_id: 2, minutes: 20, price: null },
  { employee_id: 3, minutes: null, price: 0 },
];
const withOwnTerms = {
  ...catalog,
  barbers: [1, 2, 3, 4].map(barber),
  services: [{ ...catalog.services[0], barber_terms: ownTerms }],
};
const termsIn = ({ options }) =>
  options.map(({ terms }) => `${terms.durationMs / minutes(1)} min ${terms.price}`);

it("gives each barber their own duration or price, and otherwise the service's", () => {
  const order = newOrder(withOwnTerms, { service_ids: [1] });
  expect(termsIn(order)).toEqual(['30 min 20.1', '20 min 20.1', '30 min 0', '30 min 20.1']);
  expect(servicesOf(order.options[2].terms)).toMatchObject([{ price: 0 }]);
});

it('changes the terms of a rescheduled visit only with a barber whose terms differ', () => {
  const cut = visit(0, 45, { price: 7, servicesJson: '[{"id":1}]' });
  expect(termsIn(orderToReschedule(withOwnTerms, cut, undefined))).toEqual([
    '45 min 7',
    '20 min 20.1',
    '30 min 0',
    '45 min 7',
  ]);
  expect(termsIn(orderToReschedule({ ...withOwnTerms, services: [] }, cut, 2))).toEqual(['45 min 7']);
});

it("finds each barber's shortest service, and leaves out a barber who offers none", () => {
  expect(termsIn(orderOfShortestServices(catalog))).toEqual(['30 min 20.1', '30 min 20.1']);
  expect(barbersOf(orderOfShortestServices({ ...catalog, services: [catalog.services[1]] }))).toEqual([2]);
  expect(barbersOf(orderOfShortestServices({ ...catalog, services: [] }))).toEqual([1, 2]);
});
