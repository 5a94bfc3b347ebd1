import { expect, it, onTestFinished } from 'vitest';
import { RecordingChatClient } from '../../load/chatter.ts';
import {
  allDayWorkingHours,
  bookingDate,
  bookingTimeAt,
  createBookingTestClient,
} from '../../testing/booking.ts';
import { type BarbershopFixture, signIn, testPassword } from '../../testing/stage.ts';

/**
 * Tests appointments and account deletion through the gateway. The barbershop must be started with a
 * confirmation timeout of 4 s (`BOOKING_CONFIRM_S=4`).
 */
export function bookingAcceptance(stage: () => Pick<BarbershopFixture, 'shop' | 'isLab'>): void {
  const shop = createBookingTestClient(stage);
  it('books, confirms, cancels and completes, with notices in the chat', () => confirms(shop));
  it('refuses invalid and unauthorized requests', () => refuses(shop));
  it('frees a slot that is declined or not confirmed in time', () => releases(shop));
  it('gives a slot to one of 200 concurrent requests', () => hasOneWinner(shop, stage()));
  it('deletes an account at once, unless it has upcoming appointments', () => deletesAtOnce(shop));
  it('deletes an account after a grace period, unless that is cancelled', () => deletesLater(shop));
  it('leaves no chat or appointment that was created during a deletion', () => leavesNoOrphan(shop));
  it('removes appointments after a plain delete', () => erasesAfterPlainDelete(shop));
  it('deletes nothing while a participant is down; a saga waits for it', () =>
    survivesOutage(shop, stage()));
  it('keeps a 30-day grace period through a kill of the gateway', () => keepsTimer(shop, stage()));
}

type Shop = ReturnType<typeof createBookingTestClient>;
const notice = (state: string, hour: number): string =>
  `Appointment ${state}: ${bookingDate} ${hour}:00 (UTC).`;

async function confirms({ newUser, newBarber, book, act, free, get, said, reaches }: Shop): Promise<void> {
  const anna = await newUser();
  const ben = await newBarber();
  const { status, body } = await book(anna, ben, `${bookingDate}T12:00:00+02:00`);
  const shown = {
    employee_id: ben.id,
    customer_id: anna.id,
    starts_at: bookingTimeAt(10),
    ends_at: bookingTimeAt(11),
    price: 15,
  };
  expect([status, body]).toEqual([
    201,
    { ...shown, id: body.id, state: 'requested', transaction_id: expect.any(String) },
  ]);
  expect([(await act(anna, body, 'confirm')).status, (await act(ben, body, 'complete')).status]).toEqual([
    403, 409,
  ]);
  expect((await act(ben, body, 'confirm')).body).toEqual({ ...body, state: 'confirmed' });
  await reaches(body.transaction_id, 'committed');
  expect(await free(anna, ben)).toHaveLength(23);
  expect((await act(anna, body, 'cancel')).body.state).toBe('cancelled');
  expect(await free(anna, ben)).toContain(bookingTimeAt(10));
  await expect
    .poll(() => said(ben))
    .toEqual(['requested', 'confirmed', 'cancelled'].map((state) => notice(state, 10)));
  for (const [hour, action] of [
    [15, 'complete'],
    [9, 'no-show'],
  ] as const) {
    const next = (await book(anna, ben, bookingTimeAt(hour))).body;
    await act(ben, next, 'confirm');
    expect([(await act(ben, next, action)).status, (await act(anna, next, 'cancel')).status]).toEqual([
      200, 409,
    ]);
  }
  expect(await get(anna, '/booking/appointments')).toMatchObject([
    { state: 'no_show' },
    { state: 'cancelled' },
    { state: 'completed' },
  ]);
}

async function refuses({ newUser, newBarber, book, act, ask, free }: Shop): Promise<void> {
  const anna = await newUser();
  const carl = await newUser();
  const ben = await newBarber();
  const taken = (await book(anna, ben, bookingTimeAt(10))).body;
  await act(ben, taken, 'confirm');
  await ask(ben, 'PUT', '/booking/hours', { ...allDayWorkingHours, slot_minutes: 30 });
  expect(await free(anna, ben)).toHaveLength(46);
  const responses = [
    [409, book(carl, ben, `${bookingDate}T10:30:00Z`)],
    [400, book(carl, ben, `${bookingDate}T12:10:00Z`)],
    [400, book(carl, ben, '2020-01-06T10:00:00Z')],
    [400, book(carl, ben, `${bookingDate}T12:00:00`)],
    [404, book(carl, anna, bookingTimeAt(12))],
    [404, book(carl, { id: 2 ** 40 }, bookingTimeAt(12))],
    [403, book(ben, ben, bookingTimeAt(12))],
    [404, act(carl, taken, 'cancel')],
    [403, ask(anna, 'PUT', '/booking/hours', allDayWorkingHours)],
    [400, ask(ben, 'PUT', '/booking/hours', { ...allDayWorkingHours, time_zone: 'Mars/Olympus' })],
    [400, ask(anna, 'GET', `/booking/slots?employee_id=${ben.id}&date=2027-02-30`)],
    [401, ask(undefined, 'GET', '/booking/appointments')],
    [401, ask(undefined, 'DELETE', `/accounts/${anna.id}`)],
    [403, ask(carl, 'DELETE', `/accounts/${anna.id}`)],
    [400, ask(carl, 'DELETE', `/accounts/${carl.id}?grace_s=5`)],
    [400, ask(carl, 'DELETE', `/accounts/${carl.id}?mode=saga&grace_s=7776001`)],
    [404, ask(undefined, 'GET', `/transactions/${'0'.repeat(32)}`)],
  ] as const;
  for (const [index, [status, response]] of responses.entries()) {
    expect(await response, `row ${index}`).toMatchObject({ status, body: { detail: expect.any(String) } });
  }
}

async function releases({ newUser, newBarber, book, act, free, get, said, reaches }: Shop): Promise<void> {
  const anna = await newUser();
  const ben = await newBarber();
  const declined = (await book(anna, ben, bookingTimeAt(10))).body;
  await act(ben, declined, 'decline');
  await reaches(declined.transaction_id, 'aborted');
  const expired = (await book(anna, ben, bookingTimeAt(10))).body;
  await reaches(expired.transaction_id, 'aborted');
  expect(await get(ben, '/booking/appointments')).toMatchObject([
    { state: 'expired' },
    { state: 'declined' },
  ]);
  expect((await act(ben, expired, 'confirm')).status).toBe(409);
  expect(await free(anna, ben)).toHaveLength(24);
  expect(await said(anna)).toEqual(
    ['requested', 'declined', 'requested', 'expired'].map((state) => notice(state, 10)),
  );
}

async function hasOneWinner({ newUser, newBarber, book, ask, get }: Shop, place): Promise<void> {
  // The race can outlast the time that a barber has to confirm, and an expired request frees its slot.
  const { username } = await newUser();
  await place.shop.run('admin', username);
  const owner = await signIn(place, username);
  const { settings } = await get(owner, '/booking/shop');
  await ask(owner, 'POST', '/booking/shop', { ...settings, auto_confirm: true });
  onTestFinished(() => ask(owner, 'POST', '/booking/shop', settings));

  const [ben, ...customers] = await Promise.all([newBarber(), newUser(), newUser(), newUser(), newUser()]);
  const responses = await Promise.all(
    customers.flatMap((each) => Array.from({ length: 50 }, () => book(each, ben, bookingTimeAt(10)))),
  );
  const outcomes = responses.map(({ status, body }) => `${status} ${body.detail ?? body.state}`).sort();
  expect(outcomes).toEqual(['201 confirmed', ...Array(199).fill('409 This slot is taken.')]);
}

async function deletesAtOnce({
  newUser,
  newBarber,
  book,
  act,
  ask,
  get,
  said,
  reaches,
}: Shop): Promise<void> {
  const anna = await newUser();
  const ben = await newBarber();
  const url = (await ask(anna, 'POST', `/chat/chats/start?employee_id=${ben.id}`)).body.connect_url;
  const member = new RecordingChatClient(url, ben.headers);
  await member.hears('has joined');
  const appointment = (await book(anna, ben, bookingTimeAt(10))).body;
  await act(ben, appointment, 'confirm');
  await member.hears(`Barbershop : ${notice('confirmed', 10)}`);
  const remove = (key: string) =>
    ask(anna, 'DELETE', `/accounts/${anna.id}`, undefined, { 'idempotency-key': key });
  // Messages that wait for the deletion's locks keep their order.
  const refusing = remove('first');
  for (let count = 0; count < 20; count++) {
    member.say(String(count), String(count));
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  const refused = await refusing;
  expect(refused).toMatchObject({ status: 409, body: { detail: 'The user has upcoming appointments.' } });
  await member.reaches(22);
  expect((await said(anna)).slice(2)).toEqual(Array.from({ length: 20 }, (_, count) => String(count)));
  await act(anna, appointment, 'cancel');
  expect((await remove('first')).headers.get('x-transaction-id')).toBe(
    refused.headers.get('x-transaction-id'),
  );
  const { status, headers } = await remove('second');
  expect(status).toBe(204);
  expect([await get(ben, '/chat/chats/list/my'), await get(ben, '/booking/appointments')]).toEqual([
    [],
    [],
  ]);
  expect(await get(ben, `/authen/utilities/check?user_id=${anna.id}`)).toEqual({
    detail: 'User not found.',
  });
  for (const path of ['/chat/chats/list/my', '/booking/appointments'])
    expect((await ask(anna, 'GET', path)).status).toBe(401);
  // Anna's token is revoked, and is accepted only to repeat the request that deleted her account.
  const repeated = await remove('second');
  expect(repeated.status).toBe(204);
  expect(repeated.headers.get('x-transaction-id')).toBe(headers.get('x-transaction-id'));
  await expect.poll(() => remove('third')).toMatchObject({ status: 401 });
  expect((await remove('second')).status).toBe(204);
  await reaches(headers.get('x-transaction-id'), 'committed');
  await member.closed;
}

async function deletesLater({
  newUser,
  newBarber,
  book,
  act,
  ask,
  get,
  said,
  reaches,
}: Shop): Promise<void> {
  const anna = await newUser();
  const ben = await newBarber();
  const appointment = (await book(anna, ben, bookingTimeAt(10))).body;
  await act(ben, appointment, 'confirm');
  await reaches(appointment.transaction_id, 'committed');
  const seen = async () => ({
    isListed: (await get(anna, '/authen/list/employee')).some(({ id }: { id: number }) => id === ben.id),
    said: (await said(anna)).length,
    chats: (await get(anna, '/chat/chats/overview')).length,
    appointments: (await get(anna, '/booking/appointments')).length,
  });
  const before = await seen();
  const remove = (graceS: number) => ask(ben, 'DELETE', `/accounts/${ben.id}?mode=saga&grace_s=${graceS}`);
  const { status, headers, body } = await remove(30 * 86_400);
  const id = body.transaction_id;
  expect([status, headers.get('location')]).toEqual([202, `/transactions/${id}`]);
  await reaches(id, 'waiting');
  expect(await seen()).toEqual({ isListed: false, said: 0, chats: 0, appointments: 1 });
  expect(
    (
      await ask(undefined, 'POST', '/authen/authen/signin', {
        username: ben.username,
        password: testPassword,
      })
    ).status,
  ).toBe(200);
  expect(await get(ben, '/authen/authen/deletions')).toMatchObject([{ transaction_id: id }]);
  expect((await book(anna, ben, bookingTimeAt(12))).status).toBe(404);
  expect((await ask(anna, 'POST', `/chat/chats/start?employee_id=${ben.id}`)).status).toBe(404);
  expect((await ask(anna, 'POST', `/transactions/${id}/cancel`)).status).toBe(403);
  expect((await ask(ben, 'POST', `/transactions/${id}/cancel`)).status).toBe(202);
  await reaches(id, 'aborted');
  expect(await seen()).toEqual(before);
  await reaches((await remove(0)).body.transaction_id, 'committed');
  expect(await seen()).toEqual({ isListed: false, said: 0, chats: 0, appointments: 0 });
  expect((await ask(ben, 'GET', '/booking/appointments')).status).toBe(401);
}

async function leavesNoOrphan({ newUser, newBarber, book, ask, get, reaches }: Shop): Promise<void> {
  const ben = await newBarber();
  for (const [round, mode] of ['', '?mode=saga', '', '?mode=saga'].entries()) {
    const anna = await newUser();
    const create = async (hour: number) => {
      await new Promise((resolve) => setTimeout(resolve, 10 * hour));
      await (round > 0 && hour % 2 === 1
        ? book(anna, ben, bookingTimeAt(hour))
        : ask(anna, 'POST', `/chat/chats/start?employee_id=${ben.id}`));
    };
    const remove = (query: string) => ask(anna, 'DELETE', `/accounts/${anna.id}${query}`);
    const [first] = await Promise.all([
      remove(mode),
      ...Array.from({ length: 10 }, (_, hour) => create(hour)),
    ]);
    // A booking that wins the race makes the two-phase commit fail.
    const { headers } = first.status === 409 ? await remove('?mode=saga') : first;
    await reaches(headers.get('x-transaction-id'), 'committed');
    expect([await get(ben, '/chat/chats/list/my'), await get(ben, '/booking/appointments')]).toEqual([
      [],
      [],
    ]);
  }
}

async function erasesAfterPlainDelete({
  newUser,
  newBarber,
  book,
  ask,
  get,
  reaches,
}: Shop): Promise<void> {
  const anna = await newUser();
  const ben = await newBarber();
  const { body } = await book(anna, ben, bookingTimeAt(10));
  expect((await ask(anna, 'DELETE', `/authen/users/delete/${anna.id}`)).status).toBe(204);
  await expect.poll(() => get(ben, '/booking/appointments')).toEqual([]);
  await reaches(body.transaction_id, 'aborted');
  await expect.poll(() => get(ben, '/chat/chats/list/my')).toEqual([]);
}

async function survivesOutage(
  { newUser, newBarber, ask, get, reaches }: Shop,
  place: Pick<BarbershopFixture, 'shop' | 'isLab'>,
): Promise<void> {
  const anna = await newUser();
  const ben = await newBarber();
  const { username } = await newUser();
  await place.shop.run('admin', username);
  const admin = await signIn(place, username);
  expect(await ask(admin, 'DELETE', '/accounts/999999')).toMatchObject({
    status: 404,
    body: { detail: 'User not found.' },
  });
  await ask(anna, 'POST', `/chat/chats/start?employee_id=${ben.id}`);
  await place.shop.halt('booking');
  const refused = await ask(admin, 'DELETE', `/accounts/${anna.id}`);
  expect([refused.status, refused.headers.has('retry-after')]).toEqual([503, true]);
  expect(await get(anna, '/chat/chats/list/my')).toHaveLength(1);
  const { body } = await ask(admin, 'DELETE', `/accounts/${anna.id}?mode=saga`);
  await place.shop.resume('booking');
  await reaches(body.transaction_id, 'committed');
  expect(await get(ben, '/chat/chats/list/my')).toEqual([]);
  expect((await ask(admin, 'POST', `/transactions/${body.transaction_id}/cancel`)).status).toBe(409);
}

async function keepsTimer(
  { newUser, ask, reaches }: Shop,
  { shop }: Pick<BarbershopFixture, 'shop'>,
): Promise<void> {
  const anna = await newUser();
  const { body } = await ask(anna, 'DELETE', `/accounts/${anna.id}?mode=saga&grace_s=${30 * 86_400}`);
  await reaches(body.transaction_id, 'waiting');
  await shop.kill('gateway');
  await reaches(body.transaction_id, 'waiting');
  await expect.poll(async () => (await ask(anna, 'GET', '/authen/authen/deletions')).body).toHaveLength(1);
  expect((await ask(anna, 'POST', `/transactions/${body.transaction_id}/cancel`)).status).toBe(202);
  await reaches(body.transaction_id, 'aborted');
}
