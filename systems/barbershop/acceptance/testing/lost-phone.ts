import { expect, it } from 'vitest';
import { password, tokenIn, visitorAt } from '../../testing/managed-shop.ts';
import { minuteMs, storedText, verify } from '../../testing/steps.ts';

export function lostPhoneAcceptance(shop): void {
  const holderOf = ({ token }) =>
    visitorAt(shop.gateway, async () => ({ authorization: `Bearer ${token}` }));

  async function resumedByCookie(user) {
    const response = await fetch(`${shop.gateway}/authen/authen/device`, {
      method: 'POST',
      headers: await user.headers(),
    });
    const [cookie] = response.headers.get('set-cookie').split(';');
    return visitorAt(shop.gateway, async () => ({ cookie })).authen.resumeSession();
  }

  it.each(Object.entries({ 'a cookie': resumedByCookie, 'a refresh': (user) => user.authen.refresh() }))(
    'creates and reveals no way in for a token from %s',
    async (_, sessionOf) => {
      const { owner } = shop;
      const { id } = await shop.newBarber();
      const { url } = await owner.authen.invite({});
      await owner.renewFeed({ id });
      const phone = holderOf(await sessionOf(owner));

      for (const [method, path, body] of [
        ['POST', '/authen/authen/email', { email: 'finder@example.com' }],
        ['POST', '/authen/mode', { mode: 'open' }],
        ['POST', '/authen/invitations', {}],
        ['POST', `/authen/staff/${id}/return`],
        ['POST', `/authen/users/${id}/password-link`],
        ['GET', `/booking/barbers/${id}/feed`],
        ['POST', `/booking/barbers/${id}/feed`],
      ])
        expect(await phone.ask(method, path, body), path).toMatchObject({
          status: 403,
          body: { code: 'fresh_session_required' },
        });

      const invitation = (await phone.authen.team()).invitations.at(-1);
      expect(Object.keys(invitation).sort()).toEqual(['email', 'expires_at', 'id']);
      expect((await owner.authen.team()).invitations.at(-1).url).toBe(url);
      await phone.authen.revokeInvitation(invitation);
      await phone.revokeFeed({ id });
    },
  );

  it('counts a password that was set by a link as fresh', async () => {
    const { id } = await shop.newBarber();
    const token = tokenIn(await shop.owner.authen.passwordLink({ id }));
    const barber = holderOf(await shop.guest.authen.resetPassword({ token, password }));
    await shop.pass(13 * minuteMs);
    expect((await barber.renewFeed({ id })).url).toContain('token=');
  });

  it('tells each former address of a change, also after an outage, and then forgets it', async () => {
    const user = await shop.newUser();
    await verify(shop, user, 'first@example.com');
    await verify(shop, user, 'first@example.com');
    await user.authen.setEmail({ email: 'second@example.com' });
    const { access } = await shop.mail.next('second@example.com', 'Confirm');

    shop.mail.state.isDown = true;
    await user.authen.verifyEmail(access);
    await shop.runJobs();
    shop.mail.state.isDown = false;
    await shop.pass(5 * minuteMs);

    await expect.poll(() => storedText(shop)).not.toContain('first@example.com');
    expect(shop.mail.unreadBy('first@example.com')).toEqual(['Your email address was changed']);
  });

  it('asks for no password in an open shop', async () => {
    const { owner } = shop;
    await owner.authen.setMode({ mode: 'open' });
    const phone = holderOf(await resumedByCookie(owner));
    expect((await phone.authen.invite({})).url).toContain('/link#');
    expect((await phone.renewFeed({ id: owner.id })).url).toContain('token=');
    await phone.authen.setMode({ mode: 'managed', keep_barber_ids: [] });
  });
}
