import { simulate } from 'holdfast/simulate';
import { expect, it } from 'vitest';
import { BookingApi } from '../contracts/booking.ts';
import scenario, { ScenarioClient } from '../scenario.ts';

const config = new URL('../../../holdfast.config.ts', import.meta.url);
const options = { ...scenario, config, systems: ['barbershop'] };

it('signs up, books, chats and deletes accounts under simulated faults', async () => {
  const { faults, outcomes } = await simulate({ ...options, seeds: 2 });
  expect(Object.keys(faults).length).toBeGreaterThan(0);
  expect(outcomes['DELETE /accounts/*'].ok).toBeGreaterThan(0);

  const { status: _, ...operations } = BookingApi.operations;
  const routes = Object.values(operations).flatMap(
    ({ http }) => http?.replace(' ', ' /booking').replace(':id', '*') ?? [],
  );
  expect(routes.filter((route) => !outcomes[route]?.ok)).toEqual([]);
}, 600_000);

it("puts one reminder into the customer's chat, a day before a confirmed appointment", async () => {
  await simulate({
    ...options,
    seeds: 1,
    faults: [],
    async workload({ address, skip, sleep }) {
      skip(Date.parse('2097-01-06T09:59:45Z') - Date.now());
      const shop = new ScenarioClient(address('gateway'));
      const [barber, customer] = [await shop.join('employee'), await shop.join('customer')];
      const hours = { time_zone: 'UTC', slot_minutes: 60, price: 1, week: { mon: [['00:00', '24:00']] } };
      await shop.send(barber, 'PUT /booking/hours', [200], hours);
      await shop.send(
        barber,
        `POST /booking/appointments/${await shop.book(customer, barber, 10)}/confirm`,
        [200],
      );
      const reminders = async () => {
        const { body: chats } = await shop.send(customer, 'GET /chat/chats/list/my', [200]);
        const { body } = await shop.send(customer, `GET /chat/chats/messages?id=${chats[0].id}`, [200]);
        return body.filter(({ text }) => text.startsWith('Appointment reminder'));
      };
      await sleep(5_000);
      const early = await reminders();
      await sleep(20_000);
      return [early.length, (await reminders()).length];
    },
    invariant: ({ result }) => void expect(result).toEqual([0, 1]),
  });
});
