import { request } from 'undici';
import { expect, it } from 'vitest';
import { GatewayApi } from '../../contracts/gateway.ts';
import barbershop from '../../system.ts';
import { joinWaitingList, logo, newBusyBarber, walkIn } from '../../testing/steps.ts';
import {
  routesByAudience,
  routesByHolder,
  routesByReaders,
  routesOfLockedBooks,
  routesOfUninvitedBarbers,
  routesWithOwnRecords,
} from './access-table.ts';

const roles = ['stranger', 'customer', 'barber', 'owner'];

const routesOf = (services) =>
  Object.entries(services).flatMap(([service, names]) =>
    names.split(/\s+/).map((name) => `${service}.${name}`),
  );

/** Maps each route of a table to the roles of its audience. */
function rolesByRoute(table) {
  const rows = Object.entries(table).flatMap(([audience, services]) => {
    const members = roles.filter((role) => audience === 'all' || audience.includes(role));
    return routesOf(services).map((route) => [route, members]);
  });
  return new Map(rows);
}

const apis = [...Object.values(barbershop.services).map(({ api }) => api), GatewayApi];
const served = new Map(
  apis.flatMap((api) =>
    api.bindings.map(({ name, method, path }) => [
      `${api.name}.${name}`,
      { method, path: (api.prefix ?? '') + path },
    ]),
  ),
);

/** Makes records that belong to none of the roles. */
async function makeRecords(shop) {
  const barber = await newBusyBarber(shop);
  const user = await shop.newUser({ first_name: 'Confidential' });
  const leaver = await shop.newUser();
  const order = { employee_id: barber.id, service_ids: [1], starts_at: shop.at('10:00') };
  const visit = await user.reserve(order);
  const entry = await joinWaitingList(shop, barber, `confidential-${user.id}@example.com`);
  await user.ask('POST', `/chat/chats/start?employee_id=${barber.id}`);
  const [chat] = (await user.ask('GET', '/chat/chats/list/my')).body;
  await barber.addBlock({ employee_id: barber.id, starts_at: shop.at('01:00'), ends_at: shop.at('02:00') });
  const block = (await barber.blocks()).find((each) => each.employee_id === barber.id);
  const { body: deletion } = await leaver.ask('DELETE', `/accounts/${leaver.id}?mode=saga&grace_s=600`);

  await shop.owner.saveLogo(undefined, { file: logo });
  await shop.owner.saveCover(undefined, { file: logo });
  await shop.owner.savePortrait({ id: barber.id }, { file: logo });

  const calendar = await shop.app
    .database('booking')
    .insertInto('private_calendars')
    .values({ employee_id: barber.id, url: '', host: '' })
    .returning('id')
    .executeTakeFirst();

  return { barber, user, leaver, order, visit, entry, chat, block, deletion, calendar };
}

/** Returns a function that gives the input with which a route names the records. */
function inputsFor(shop, { barber, user, leaver, order, visit, entry, chat, block, deletion, calendar }) {
  const ids = {
    '/chats/': chat.id,
    '/visits/': visit.id,
    '/appointments/': visit.id,
    '/waiting/': entry.id,
    '/blocks/': block.id,
    '/barbers/': barber.id,
    '/staff/': barber.id,
    '/customers/': user.id,
    '/users/': user.id,
    '/accounts/': leaver.id,
    '/transactions/': deletion.transaction_id,
  };
  const common = {
    ...order,
    ends_at: shop.at('11:00'),
    from: shop.date(),
    to: shop.date(),
    date: shop.date(),
    stars: 1,
    language: 'en',
    seq: 0,
    every_weeks: 1,
    count: 2,
    other_id: user.id,
    calendar_id: calendar.id,
    user_id: user.id,
  };
  const inputs = {
    'authen.rate': { user_id: barber.id, new_rating: 1 },
    'booking.acceptByCode': {
      request: { ...order, request_id: 'that of another browser' },
      code: '123456',
    },
    'booking.requestedVisit': { request: { ...order, request_id: 'that of another browser' } },
    'booking.visitRequestedAsRegular': { request: { ...order, request_id: 'that of another browser' } },
    'booking.previewSwap': { other_id: visit.id },
    'booking.swap': { other: { id: visit.id } },
    'booking.setRatingMails': { is_on: false },
    'booking.setOwnTexts': { is_on: false },
    'booking.setCustomerTexts': { is_on: false },
    'booking.customers': { text: 'Confidential' },
    'booking.mark': { action: 'undo' },
    'booking.saveStaffNote': { staff_note: '' },
    'booking.saveCustomer': { name: 'Confidential', notes: '' },
    'booking.feed': { token: 'guessed' },
  };
  return (route, path) => {
    const id = Object.entries(ids).find(([part]) => path.includes(part))?.[1] ?? 999_999;
    return { id, ...common, ...inputs[route] };
  };
}

/** `send` requests new records through a route, and tells whether the response shows them. */
async function othersRecords(shop) {
  const records = await makeRecords(shop);
  const { barber, user, chat } = records;
  const inputFor = inputsFor(shop, records);
  const customerMarks = new RegExp(`confidential|${chat.identifier}|"customer_id":${user.id}\\b`, 'i');
  // A barber's name is public, but in a report it stands beside their revenue.
  const marksIn = (path) =>
    path.includes('/report') ? new RegExp(`${barber.username}\\b`) : customerMarks;

  async function send(caller, route) {
    const { method, path } = served.get(route);
    const input = inputFor(route, path);
    const { status, text } = await ask(shop.gateway, await caller.headers(), method, path, input);
    expect(status, route).toBeLessThan(500);

    const isHidden = status >= 400 && text.includes('not found');
    return { isAdmitted: !isHidden && ![401, 403, 404].includes(status), sees: marksIn(path).test(text) };
  }
  return { send, holders: { customer: user, barber } };
}

async function ask(gateway, headers, method, path, input) {
  const url = `${gateway}${path.replace(/:(\w+)/g, (_, name) => input[name])}?${new URLSearchParams(input)}`;
  const json = ['GET', 'DELETE'].includes(method) ? undefined : JSON.stringify(input);
  const response = await request(url, { method, headers, body: json });

  const isEndless = response.headers['content-type']?.startsWith('text/event-stream');
  if (isEndless) response.body.on('error', () => {}).destroy();
  return { status: response.statusCode, text: isEndless ? '' : await response.body.text() };
}

function lockedBooks(shop): void {
  it('admits exactly the listed roles to a finished visit of an earlier day', async () => {
    const barber = await shop.newBarber();
    const callers = { barber, owner: shop.owner };
    const { id } = await shop.owner.enter(walkIn(barber, shop.at('10:00', -2), { outside_hours: true }));
    await barber.mark({ id, action: 'complete' });
    const later = walkIn(barber, shop.at('10:20', -2), { outside_hours: true });
    const input = { ...later, id, price: 5, action: 'undo', staff_note: '', every_weeks: 1, count: 1 };

    for (const [route, audience] of rolesByRoute(routesOfLockedBooks)) {
      const { method, path } = served.get(route);
      const admitted = [];
      for (const [role, caller] of Object.entries(callers)) {
        const { status } = await ask(shop.gateway, await caller.headers(), method, path, input);
        expect([200, 201, 204, 403, 409], route).toContain(status);
        if (status !== 403) admitted.push(role);
      }
      expect.soft(admitted, route).toEqual(audience);
    }
  });
}

export function roleAcceptance(shop): void {
  lockedBooks(shop);

  it('lists every route in the table of roles', () => {
    const listed = Object.values(routesByAudience).flatMap(routesOf);
    expect(listed.sort()).toEqual([...served.keys()].sort());
  });

  it('lets a customer and a barber reach their own records', async () => {
    const { send, holders } = await othersRecords(shop);

    for (const [role, holder] of Object.entries(holders)) {
      for (const route of routesOf(routesWithOwnRecords))
        expect.soft(await send(holder, route), `${route} for the ${role}`).toMatchObject({ sees: true });
      for (const route of routesOf(routesByHolder[role]))
        expect
          .soft(await send(holder, route), `${route} for the ${role}`)
          .toMatchObject({ isAdmitted: true });
    }
  });

  it("admits exactly the listed roles to every route, and shows others' records only as listed", async () => {
    const { send } = await othersRecords(shop);
    const readersByRoute = rolesByRoute(routesByReaders);
    const callers = {
      stranger: { headers: () => ({}) },
      customer: await shop.newUser(),
      barber: await shop.newBarber(),
      owner: shop.owner,
    };

    for (const [route, audience] of rolesByRoute(routesByAudience)) {
      const found = { audience: [], readers: [] };
      for (const role of roles) {
        const { isAdmitted, sees } = await send(callers[role], route);
        if (isAdmitted) found.audience.push(role);
        if (sees) found.readers.push(role);
      }
      expect.soft(found, route).toEqual({ audience, readers: readersByRoute.get(route) ?? [] });
      if (route === 'authen.signOut') await shop.pass(1_000);
    }
  });

  it('keeps a barber who has signed up in an open shop from the records of others', async () => {
    const { send } = await othersRecords(shop);
    await shop.owner.authen.setMode({ mode: 'open' });
    const uninvited = await shop.newUser({ user_type: 'employee', last_name: 'Doe' });

    const admitted = [];
    for (const route of routesOf({ booking: routesByAudience['barber owner'].booking })) {
      const { isAdmitted, sees } = await send(uninvited, route);
      if (isAdmitted) admitted.push(route);
      expect.soft(sees, route).toBe(false);
    }

    expect(admitted).toEqual(routesOf(routesOfUninvitedBarbers));
  });
}
