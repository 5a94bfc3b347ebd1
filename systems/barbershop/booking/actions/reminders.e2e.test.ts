import { startServices } from 'holdfast/api/testing';
import { defineService } from 'holdfast/service';
import { expect, it } from 'vitest';
import { appointmentTransitions } from '../core/transitions.ts';
import { booking } from '../service.ts';
import { findAppointment } from '../store/appointments.ts';
import { eraseUser } from './erase.ts';
import { applyTransition } from './lifecycle.ts';

const hourMs = 3_600_000;

it('reminds once a day before, and not after a cancellation or during or after a deletion', async () => {
  const others = ['authen', 'chat'].map((name) => defineService({ name }));
  await using app = await startServices([booking, booking, ...others], { env: { LOG_LEVEL: 'silent' } });
  const database = app.database('booking');
  const write = (_, work) => database.transaction().execute(work);
  const sagas = { booking: { signal() {} }, notice: { start() {} } };
  const authen = { mode: async () => 'open' };
  const parts = { sagas, authen, state: {}, config: {}, host: { clock: { wallMs: Date.now } } };
  const change = (id, transition) =>
    write([], async (tx) => applyTransition(tx, await findAppointment(tx, id), transition, parts));
  for (const id of [1, 2, 3, 4, 5]) {
    const startsAtMs = Date.now() + (id === 5 ? 23 : 48) * hourMs + id;
    const times = { starts_at_ms: startsAtMs, ends_at_ms: startsAtMs + 1, time_zone: 'UTC' };
    const row = {
      ...times,
      customer_id: id,
      employee_id: 9,
      price: 1,
      state: 'requested',
      transaction_id: '',
    };
    await database.insertInto('appointments').values(row).execute();
    await change(id, appointmentTransitions.confirm);
  }
  await change(2, appointmentTransitions.cancel);
  await write([], (tx) => eraseUser(tx, 3, parts));
  await database.insertInto('booking_stops').values({ user_id: 4, transaction_id: '' }).execute();
  const remindedAfter = async (hours) => {
    app.moveClock(hours * hourMs);
    await app.runJobs();
    const started = await database
      .selectFrom('holdfast_booking_log')
      .select('data')
      .orderBy('created')
      .execute();
    return started.map(({ data }) => JSON.parse(data).input);
  };
  const reminder = (customerId) => ({ customerId, text: expect.stringMatching(/^Appointment reminder: /) });
  expect(await remindedAfter(23.9)).toEqual([]);
  expect(await remindedAfter(0.2)).toMatchObject([reminder(1)]);
  await database.deleteFrom('booking_stops').execute();
  expect(await remindedAfter(1)).toMatchObject([reminder(1), reminder(4)]);
  for (const queue of (await app.jobs('booking')).queues)
    expect(queue).toMatchObject({ delayed: 0, dead: 0 });
});
