import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { databases } from '../testing/databases.ts';
import { smallShopOn } from '../testing/small-shop.ts';
import { dayMs } from '../testing/steps.ts';

async function ask(shop, email, time = '10:00') {
  const request = {
    service_ids: [1],
    employee_id: (await shop.newBarber()).id,
    starts_at: shop.at(time),
    guest: { name: 'Gus Guest', email },
    request_id: randomUUID(),
  };
  const visit = await shop.guest.reserve(request);
  const { code, access } = await shop.mail.next(email, 'Please confirm');
  const wrong = { request, code: code === '000000' ? '000001' : '000000' };
  return { request, visit, access, right: { request, code }, wrong };
}

const sendCode = ({ gateway }, input, headers = { origin: gateway }) =>
  fetch(`${gateway}/booking/visits/code`, {
    method: 'POST',
    headers,
    body: JSON.stringify(input),
  });

describe.each(databases)('confirmation codes on %s', (database, newDatabase) => {
  const shop = smallShopOn(newDatabase);

  it("confirms only for the browser that asked, remembers it, and keeps the link's token", async () => {
    const { request, right, access } = await ask(shop, 'code@example.com');
    for (const request_id of [randomUUID(), undefined])
      await expect(
        shop.guest.acceptByCode({ ...right, request: { ...request, request_id } }),
      ).rejects.toThrow('not found');
    expect((await sendCode(shop, right, { origin: 'https://other.example', cookie: 'a=b' })).status).toBe(
      403,
    );
    expect(await shop.guest.holdStatus({ request })).toEqual({ status: 'held' });

    const response = await sendCode(shop, { ...right, remembers_device: true });
    const body = await response.text();
    const [cookie] = response.headers.get('set-cookie').split(';');
    expect(JSON.parse(body)).toMatchObject({ state: 'confirmed', held_until: null });
    expect(body + cookie).not.toContain(access.token);
    expect(await shop.guest.regular(undefined, { headers: { cookie } })).toMatchObject({
      regular: { name: 'Gus Guest' },
    });
  });

  it('remembers no device unasked, and none once the link has confirmed', async () => {
    const unasked = await sendCode(shop, (await ask(shop, 'unasked@example.com')).right);
    expect([unasked.status, unasked.headers.get('set-cookie')]).toEqual([200, null]);

    const { request, right, access } = await ask(shop, 'link@example.com');
    await shop.guest.accept(access);
    expect(await shop.guest.holdStatus({ request })).toEqual({ status: 'accepted' });
    const late = await sendCode(shop, { ...right, remembers_device: true });
    expect([late.status, late.headers.get('set-cookie')]).toEqual([404, null]);
  });

  it('lets no page of another origin have a browser without cookies remembered', async () => {
    const { request, right, access } = await ask(shop, 'planted@example.com');
    const headers = { origin: 'https://other.example', 'sec-fetch-site': 'cross-site' };
    const response = await sendCode(shop, { ...right, remembers_device: true }, headers);
    expect([response.status, response.headers.get('set-cookie')]).toEqual([403, null]);
    expect(await shop.guest.holdStatus({ request })).toEqual({ status: 'held' });

    await shop.guest.accept(access);
    await expect(shop.guest.rememberGuest(access, { headers })).rejects.toThrow('another origin');
    await shop.guest.rememberGuest(access, { headers: { origin: shop.gateway } });
  });

  it("joins a returning guest's record by code once, and never gives the token to a repetition", async () => {
    const known = await shop.guest.acceptByCode((await ask(shop, 'twice@example.com')).right);
    const { request, right, access } = await ask(shop, 'twice@example.com', '11:00');
    const visit = await shop.guest.acceptByCode(right);
    expect(visit.customer_id).toBe(known.customer_id);
    await expect(shop.guest.acceptByCode(right)).rejects.toThrow('not found');

    await shop.guest.releaseHold(request);
    const { body } = await shop.guest.ask('POST', '/booking/visits', request);
    expect(body).toEqual(visit);
    expect(JSON.stringify(body)).not.toContain(access.token);
  });

  it('leaves only the link for a day after five wrong codes, across holds and processes', async () => {
    const first = await ask(shop, 'five@example.com');
    await expect(shop.guest.acceptByCode(first.wrong)).rejects.toThrow('not right');
    await shop.guest.releaseHold(first.request);

    const second = await ask(shop, 'fi.ve+again@example.com');
    const other =
      database === 'PostgreSQL' ? await shop.startCopy() : await shop.restart().then(() => shop.guest);
    const guesses = [1, 2, 3, 4]
      .flatMap(() => [shop.guest, other])
      .map((guest) => guest.acceptByCode(second.wrong));
    const reasons = (await Promise.allSettled(guesses)).map(({ reason }) => reason.publicDetails.code);
    expect(reasons.sort()).toEqual([...Array(5).fill('too_many_codes'), ...Array(3).fill('wrong_code')]);
    await expect(other.acceptByCode(second.right)).rejects.toThrow('Open the link');
    await shop.guest.accept(second.access);

    await shop.pass(dayMs);
    const third = await ask(shop, 'five@example.com');
    expect(await shop.guest.acceptByCode(third.right)).toMatchObject({ state: 'confirmed' });
  });

  it('refuses the code that went to an address which staff have corrected', async () => {
    const { request, right, visit } = await ask(shop, 'typo@example.com');
    await shop.owner.saveCustomer({
      id: visit.customer_id,
      name: 'Gus',
      email: 'right@example.com',
      notes: '',
    });
    const { code } = await shop.mail.next('right@example.com', 'Please confirm');
    await expect(shop.guest.acceptByCode(right)).rejects.toThrow('not right');
    expect(await shop.guest.acceptByCode({ request, code })).toMatchObject({ state: 'confirmed' });
  });

  it('reports an expired hold, and refuses its code', async () => {
    const { request, right } = await ask(shop, 'late@example.com');
    await shop.pass(dayMs);
    expect(await shop.guest.holdStatus({ request })).toEqual({ status: 'gone' });
    await expect(shop.guest.acceptByCode(right)).rejects.toThrow('not found');
  });
});
