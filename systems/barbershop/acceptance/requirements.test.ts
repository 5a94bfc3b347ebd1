import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { newSqlite } from 'holdfast/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { authenUserDeletionActions } from '../authen/deletion.ts';
import { openShop } from '../authen/shop.ts';
import { RecordingChatClient } from '../load/chatter.ts';
import barbershop from '../system.ts';
import { accountOf, startManagedShop, tokenIn, visitorAt } from '../testing/managed-shop.ts';
import { completed, dayMs, hangMs, walkIn } from '../testing/steps.ts';
import { plainRoutesByAudience } from './testing/access-table.ts';
import { roleAcceptance } from './testing/roles.ts';

/** Tests the requirements of the barbershop and its table of access, on one shop in this process. */

const shop = {};
/** The routes that the shop's own code has added to Fastify, without a contract. */
const plainRoutes = [];

function recordPlainRoutes({ fastify }) {
  fastify.addHook('onRoute', ({ method, url }) => {
    // The first lines are the message and this hook.
    const callers = new Error().stack.split('\n').slice(2);
    const isOwn = callers.some(
      (line) => line.includes('/systems/barbershop/') && !line.includes('at async '),
    );
    if (isOwn && method !== 'HEAD') plainRoutes.push(`${method} ${url}`);
  });
}

beforeAll(async () => {
  vi.stubEnv('PASSWORD_MEMORY_KIB', '8');
  subscribe('fastify.initialization', recordPlainRoutes);
  Object.assign(shop, await startManagedShop(newSqlite));
  await shop.nextDay();
});

afterAll(() => {
  unsubscribe('fastify.initialization', recordPlainRoutes);
  vi.unstubAllEnvs();
  return shop.stop?.();
});

const refusalOf = (request) =>
  request.then(
    () => 'accepted',
    ({ reason }) => reason,
  );

const statusOf = async (response) => (await response).status;

/** A new customer, with a chat and an appointment at 10:00 with a new barber. */
async function newPair() {
  const barber = await shop.newBarber();
  const customer = await shop.newUser();
  const slot = { employee_id: barber.id, starts_at: shop.at('10:00') };
  const { body } = await customer.ask('POST', `/chat/chats/start?employee_id=${barber.id}`);
  return { barber, customer, slot, appointment: await customer.book(slot), chatUrl: body.connect_url };
}

function connect(url, headers) {
  const client = new RecordingChatClient(url, headers);
  onTestFinished(() => client.leave());
  return client;
}

it('the gateway of `holdfast up` has timeouts, a task limit, a rate limit and a load alert', () => {
  const policy = { attemptTimeoutMs: 2_000, inFlightMax: 10, loadAlertPerS: 5 };

  expect(barbershop.services.authen.instances).toBe(2);
  expect(barbershop.gateway).toMatchObject({
    defaults: { rateLimit: { perS: 200 } },
    services: { authen: policy, chat: policy },
  });
  expect(barbershop.gateway.services.authen.idempotent).toEqual(['PUT /*', 'DELETE /*']);
});

it('a user needs the right password and a token, and X-User is not believed', async () => {
  const { id, username } = await shop.newUser();
  const signIn = shop.guest.authen.signIn({ username, password: 'a wrong secret' });
  expect(await refusalOf(signIn)).toBe('wrong');

  for (const service of ['chat', 'booking']) {
    const path = { chat: '/chats/list/my', booking: '/appointments' }[service];
    const response = await fetch(shop.app.address(service) + path, { headers: { 'x-user': `${id}` } });
    expect(response.status, service).toBe(401);
  }
});

it('nobody signs up as a barber of a managed shop', async () => {
  const account = { ...accountOf('intruder'), last_name: 'Doe', user_type: 'employee' };

  const { status } = await shop.guest.ask('POST', '/authen/authen/signup', account);

  expect(status).toBeOneOf([400, 403]);
});

it('a refreshed token of the owner creates no way into the shop', async () => {
  const { token } = await shop.owner.authen.refresh();
  const phone = visitorAt(shop.gateway, async () => ({ authorization: `Bearer ${token}` }));
  const { id } = shop.owner;

  for (const [path, json] of [
    ['/authen/invitations', {}],
    ['/authen/authen/email', { email: 'finder@example.com' }],
    ['/authen/mode', { mode: 'managed', keep_barber_ids: [] }],
    [`/authen/staff/${id}/return`],
    [`/authen/users/${id}/password-link`],
    [`/booking/barbers/${id}/feed`],
  ]) {
    const { body } = await phone.ask('POST', path, json);
    expect.soft(body, path).toMatchObject({ code: 'fresh_session_required' });
  }
});

it('only an unused invitation that has not expired makes a barber', async () => {
  const invite = async () => tokenIn(await shop.owner.authen.invite({}));
  const join = (username, token) =>
    statusOf(shop.guest.ask('POST', '/authen/links/join', { ...accountOf(username), token }));

  const used = await invite();
  expect(await join('first', used)).toBeLessThan(300);
  const expired = await invite();
  const links = shop.app.database('authen').updateTable('links');
  await links.set({ expires_at_ms: 0 }).where('token', '=', expired).execute();
  const ofOtherKind = tokenIn(await shop.owner.authen.passwordLink({ id: shop.owner.id }));

  expect({
    used: await join('second', used),
    expired: await join('third', expired),
    ofOtherKind: await join('fourth', ofOtherKind),
  }).toEqual({ used: 404, expired: 404, ofOtherKind: 404 });
});

it('a link that confirms an address works only for the account that asked for it', async () => {
  const email = 'asked@example.com';
  const user = await shop.newUser();
  await user.authen.setEmail({ email });
  const { access } = await shop.mail.next(email, 'Confirm your email');

  await expect(shop.owner.authen.verifyEmail(access)).rejects.toThrow('another account');
});

it('an ended session is refused although the gateway has not received its revocation', async () => {
  const { id, ask } = await shop.newUser();

  await shop.app.database('authen').updateTable('users').set({ session: 1 }).where('id', '=', id).execute();

  expect({
    appointments: await statusOf(ask('GET', '/booking/appointments')),
    deletion: await statusOf(ask('DELETE', `/accounts/${id}`)),
  }).toEqual({ appointments: 401, deletion: 403 });
});

it('the coordinator of deletions believes only the gateway', async () => {
  const routing = Buffer.from('{}').toString('base64url');
  const headers = { 'x-holdfast-transaction': `not-the-secret ${routing}` };

  const response = await fetch(`${shop.app.address('gateway-coordinator')}/accounts/0`, { headers });

  expect(response.status).toBe(403);
});

it('a managed shop does not start in a lab', async () => {
  await expect(openShop(shop.app.database('authen'), 'open', true)).rejects.toThrow('lab');
});

it("a guest's booking is made once, is held, and needs the mailed code or link", async () => {
  const barber = await shop.newBarber();
  const guest = { name: 'Gus', email: 'code@example.com' };
  const order = { employee_id: barber.id, service_ids: [1], starts_at: shop.at('10:00') };
  const request = { ...order, guest, request_id: 'the request of this browser' };
  const { id } = await shop.guest.reserve(request);
  const { code, access } = await shop.mail.next(guest.email, 'Please confirm');
  const wrongCode = code === '000000' ? '000001' : '000000';

  expect({
    repeated: (await shop.guest.ask('POST', '/booking/visits', request)).body.id,
    byAnother: await refusalOf(barber.enter(walkIn(barber, order.starts_at))),
    wrongLink: await refusalOf(shop.guest.visit({ id, token: 'x'.repeat(access.token.length) })),
    wrongCode: await statusOf(shop.guest.ask('POST', '/booking/visits/code', { request, code: wrongCode })),
  }).toEqual({ repeated: id, byAnother: 'taken', wrongLink: 'not_found', wrongCode: 400 });
  expect(await shop.guest.acceptByCode({ request, code })).toMatchObject({ state: 'confirmed' });
});

describe('a taken time', () => {
  it('is refused to another customer until its appointment is cancelled', async () => {
    const { customer, slot, appointment } = await newPair();
    const other = await shop.newUser();

    expect(await other.ask('POST', '/booking/appointments', slot)).toMatchObject({ status: 409 });
    expect(await refusalOf(other.reserve({ ...slot, service_ids: [1] }))).toBe('taken');

    expect(await customer.cancel({ id: `${appointment.id}` })).toMatchObject({ state: 'cancelled' });
    expect(await other.book(slot)).toMatchObject({ customer_id: other.id });
  });

  it('is refused to a visit that is entered, moved or made longer', async () => {
    const { barber, slot } = await newPair();
    const other = await shop.newUser();
    const { id } = await other.reserve({ ...slot, starts_at: shop.at('09:00'), service_ids: [1] });

    expect({
      entered: await refusalOf(barber.enter(walkIn(barber, slot.starts_at))),
      moved: await refusalOf(barber.move({ id, ...slot })),
      rescheduled: await refusalOf(other.reschedule({ id, ...slot })),
      longer: await refusalOf(barber.amend({ id, minutes: 90 })),
    }).toEqual({ entered: 'taken', moved: 'taken', rescheduled: 'taken', longer: 'taken' });
  });

  it('includes the clean-up, and is refused to a series, as is blocked time', async () => {
    const barber = await shop.newBarber();
    const enter = (time, days) => barber.enter(walkIn(barber, shop.at(time, days)));
    const { id } = await enter('10:00', 3);
    await enter('10:00', 10);
    await barber.addBlock({
      employee_id: barber.id,
      starts_at: shop.at('12:00'),
      ends_at: shop.at('13:00'),
    });

    expect({
      cleanUp: await refusalOf(enter('10:30', 3)),
      series: await refusalOf(barber.bookSeries({ id, every_weeks: 1, count: 1 })),
      blocked: await refusalOf(enter('12:00', 3)),
    }).toEqual({ cleanUp: 'taken', series: 'wrong_state', blocked: 'closed' });
  });
});

it('only the members of a chat may connect to it', async () => {
  const { barber, customer, chatUrl } = await newPair();
  const callers = { barber, customer, other: await shop.newUser(), owner: shop.owner };

  const admitted = [];
  for (const [role, caller] of Object.entries(callers)) {
    const { heard } = connect(`${chatUrl}?after=0`, await caller.headers());
    await expect.poll(() => heard.length, { interval: 5 }).toBeGreaterThan(0);
    if (heard[0].detail === undefined) admitted.push(role);
  }

  expect(admitted).toEqual(['barber', 'customer']);
});

describe('the deletion of a user', () => {
  async function recordsOf({ id }) {
    const rowsOf = (service, table, column) =>
      shop.app.database(service).selectFrom(table).select('id').where(column, '=', id).execute();
    return {
      users: (await rowsOf('authen', 'users', 'id')).length,
      chats: (await rowsOf('chat', 'chats', 'customer_id')).length,
      customers: (await rowsOf('booking', 'customers', 'id')).length,
    };
  }

  /** Chat also erases a user when authen reports the change, so its tables do not show that it took part. */
  async function stepsInChatOf({ id }) {
    const rows = await shop.app.database('chat').selectFrom('holdfast_chat_steps').select('data').execute();
    const steps = rows.map(({ data }) => JSON.parse(data)).filter(({ input }) => input?.userId === id);
    return steps.map(({ action, state }) => `${action} ${state}`);
  }

  const none = { users: 0, chats: 0, customers: 0 };

  it('happens in no service or in all, by two-phase commit', async () => {
    const { customer, appointment } = await newPair();
    const remove = () => customer.ask('DELETE', `/accounts/${customer.id}`);

    // Booking refuses while the customer has an upcoming appointment.
    expect(await remove()).toMatchObject({ status: 409 });
    expect(await recordsOf(customer)).toEqual({ users: 1, chats: 1, customers: 1 });

    await customer.cancel({ id: `${appointment.id}` });
    expect(await remove()).toMatchObject({ status: 204 });
    await shop.app.runSagas(hangMs);
    expect(await recordsOf(customer)).toEqual(none);
    expect(await stepsInChatOf(customer)).toContain('delete-account committed');
    expect(await customer.ask('GET', '/chat/chats/list/my')).toMatchObject({ status: 401 });
  });

  it('reaches all services, by a saga', async () => {
    const { customer } = await newPair();

    expect(await customer.ask('DELETE', `/accounts/${customer.id}?mode=saga`)).toMatchObject({
      status: 202,
    });

    await shop.app.runSagas(hangMs);
    expect(await recordsOf(customer)).toEqual(none);
    expect((await stepsInChatOf(customer)).sort()).toEqual(['erase-chats done', 'hide-chats done']);
  });

  it('is shown to the user during its grace period, and leaves no trace if it is cancelled', async () => {
    const { customer, slot } = await newPair();
    const { id, ask, authen } = customer;
    const laterSlot = { ...slot, starts_at: shop.at('12:00') };
    const useShop = async () => ({
      chatCount: (await ask('GET', '/chat/chats/list/my')).body.length,
      isBooked: (await statusOf(ask('POST', '/booking/appointments', laterSlot))) === 201,
    });

    const { body } = await ask('DELETE', `/accounts/${id}?mode=saga&grace_s=600`);
    await shop.app.runSagas(hangMs);
    expect(await authen.deletions()).toMatchObject([{ transaction_id: body.transaction_id }]);
    expect(await useShop()).toEqual({ chatCount: 0, isBooked: false });

    await shop.owner.ask('POST', `/transactions/${body.transaction_id}/cancel`);
    await shop.app.runSagas(hangMs);
    expect(await authen.deletions()).toEqual([]);
    expect(await useShop()).toEqual({ chatCount: 1, isBooked: true });
  });

  it('reaches booking by an event, if authen alone was asked', async () => {
    const { customer } = await newPair();

    await shop.owner.authen.remove({ id: `${customer.id}` });

    await expect.poll(() => recordsOf(customer), { interval: 10 }).toEqual(none);
  });

  it('is refused for the last owner', async () => {
    const { body } = await shop.owner.ask('DELETE', `/accounts/${shop.owner.id}`);

    expect(body.detail).toContain('last owner');
  });

  it('is refused if a gateway in a lab starts it without a token', async () => {
    const { id } = await shop.newUser();
    const { prepare } = authenUserDeletionActions()['delete-account'];

    const prepared = prepare({ tx: shop.app.database('authen'), input: { userId: id } });

    await expect(prepared).rejects.toMatchObject({ code: 'permission_denied' });
  });
});

it("the ETL loads a barber's visits and messages into the warehouse", async () => {
  const { barber, chatUrl } = await newPair();
  await completed(shop, barber, '08:00');
  const client = connect(chatUrl, await barber.headers());
  await client.opened;
  client.say('Welcome');
  await expect.poll(() => JSON.stringify(client.messages), { interval: 5 }).toContain('Welcome');

  await expect.poll(() => shop.owner.ask('POST', '/analytics/etl/run')).toMatchObject({ status: 200 });

  const { body } = await barber.ask('GET', `/analytics/barbers/${barber.id}`);
  expect(body).toMatchObject({ messages_sent: 1, completed: 1, revenue: 20.1 });
});

it("the ETL's schedule loads the warehouse", async () => {
  const { id } = await shop.newBarber();

  await fetch(`${shop.app.address('analytics')}/_holdfast/jobs/run`, {
    method: 'POST',
    headers: { 'x-holdfast-key': shop.app.clusterKey },
    body: JSON.stringify({ name: 'etl' }),
  });

  const report = () => shop.owner.ask('GET', `/analytics/barbers/${id}`);
  await expect.poll(report, { interval: 10 }).toMatchObject({ status: 200 });
});

it('a guest is mailed the booking, a reminder and the cancellation', async () => {
  const email = 'guest@example.com';
  const barber = await shop.newBarber();

  const { id } = await barber.enter(walkIn(barber, shop.at('10:00'), { customer: { name: 'Gus', email } }));
  await shop.mail.next(email, 'Booked');

  await shop.pass(2 * dayMs);
  expect(shop.mail.unreadBy(email)).toEqual([expect.stringMatching(/^Reminder/)]);

  await barber.cancel({ id: `${id}` });
  await shop.mail.next(email, 'Cancelled');
});

describe('access', () => {
  const rowsOf = (services) =>
    Object.entries(services).flatMap(([service, routes]) => routes.map((route) => ({ service, route })));

  it('lists every route that is in no contract', () => {
    const listed = Object.values(plainRoutesByAudience).flatMap(rowsOf);

    expect(plainRoutes.toSorted()).toEqual(listed.map(({ route }) => route).sort());
  });

  it("refuses even the owner's token on the routes for services", async () => {
    for (const { service, route } of rowsOf(plainRoutesByAudience.services)) {
      const [method, path] = route.replaceAll(':', '').split(' ');
      const headers = await shop.owner.headers();
      const response = await fetch(shop.app.address(service) + path, { method, headers });
      expect.soft(response.status, `${service}: ${route}`).toBe(401);
    }
  });

  // This comes last, because it opens the shop.
  roleAcceptance(shop);
});
