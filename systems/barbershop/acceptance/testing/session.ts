import { expect, it } from 'vitest';
import { password, tokenIn } from '../../testing/managed-shop.ts';
import { dayMs, minuteMs, verify } from '../../testing/steps.ts';

export function sessionAcceptance(shop): void {
  const post = (path, headers) =>
    fetch(`${shop.gateway}/authen/authen${path}`, { method: 'POST', headers });
  async function remember(headers) {
    const [cookie, ...attributes] = (await post('/device', headers)).headers.get('set-cookie').split('; ');
    return { cookie, attributes, resume: (more = {}) => post('/device/token', { cookie, ...more }) };
  }

  it('gives a remembered device tokens at one same-origin route for 30 days from the sign-in', async () => {
    const user = await shop.newUser();
    const { cookie, attributes, resume } = await remember(await user.headers());
    expect(attributes).toEqual(
      expect.arrayContaining(['HttpOnly', 'Secure', 'SameSite=Strict', 'Path=/authen/authen/device/token']),
    );
    expect((await post('/refresh', { cookie })).status).toBe(401);
    expect(
      (await resume({ origin: 'https://blog.shop.example', 'sec-fetch-site': 'same-site' })).status,
    ).toBe(403);

    await shop.pass(29 * dayMs);
    const { token } = await (await resume()).json();
    const renewed = await remember({ authorization: `Bearer ${token}` });
    await shop.pass(dayMs + minuteMs);
    expect([(await resume()).status, (await renewed.resume()).status]).toEqual([401, 401]);
  });

  it.each(
    Object.entries({
      'signing out': (barber) => barber.authen.signOut(),
      'a new password': (barber) =>
        barber.authen.changePassword({ password, new_password: 'another secret' }),
      'a departure': ({ id }) => shop.owner.depart({ id }).then(() => shop.owner.authen.reinstate({ id })),
      'a deletion': (barber) => barber.ask('DELETE', `/accounts/${barber.id}`),
    }),
  )('forgets every device after %s', async (_, end) => {
    const barber = await shop.newBarber();
    const devices = [await remember(await barber.headers()), await remember(await barber.headers())];
    const statuses = () => Promise.all(devices.map(async ({ resume }) => (await resume()).status));
    expect(await statuses()).toEqual([200, 200]);
    await end(barber);
    expect(await statuses()).toEqual([401, 401]);
  });

  it('takes a verified address as the username, under one throttle that a reset clears', async () => {
    const user = await shop.newUser();
    await verify(shop, user, 'login@example.com');
    const { signIn } = shop.guestFrom('192.0.2.5').authen;
    const login = { username: ' Login@example.com', password };
    for (let count = 0; count < 20; count++) {
      const username = count % 2 === 0 ? user.username : login.username;
      await expect(signIn({ username, password: 'wrong' })).rejects.toThrow('Invalid');
    }
    await expect(signIn(login)).rejects.toThrow('Too many');
    expect((await shop.guest.authen.signIn(login)).user_id).toBe(user.id);

    await shop.guest.authen.resetPassword({
      token: tokenIn(await shop.owner.authen.passwordLink({ id: user.id })),
      password,
    });
    expect((await signIn(login)).user_id).toBe(user.id);
    for (const username of ['login@example.com', 'LOGIN@example.com ', 'ｌogin@example.com'])
      await expect(shop.newUser({ username })).rejects.toThrow('already exists');
    expect((await signIn(login)).user_id).toBe(user.id);
  });
}
