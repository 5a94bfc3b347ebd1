import type { Browser } from 'playwright-core';
import { expect, it } from 'vitest';
import { DemoClient } from '../../demo/guest.ts';
import { sendJsonRequest } from '../../demo/request.ts';
import { testCustomer, testUserPassword } from '../../testing/page-users.ts';
import { BrowserUser } from '../../testing/visitor.ts';

/**
 * Tests how the web front end begins and ends a session. It reuses the caller's running barbershop, because
 * starting one is slow.
 */
export function pageSessionAcceptance(running: () => { gateway: string; browser: Browser }): void {
  it('Back closes an open dialog, and otherwise leads to the page before', async () => {
    const { gateway, browser } = running();
    const person = testCustomer('bea', 'Bea', 'Holm');
    await DemoClient.signUp(gateway, person);
    const bea = await BrowserUser.come(gateway, browser, 390);
    const { page } = bea;
    await bea.signIn(person, '/chats');
    await page.getByRole('link', { name: 'Account' }).click();
    const opener = page.getByRole('button', { name: 'Delete account' });

    await opener.click();
    await page.goBack();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    expect(page.url()).toBe(`${gateway}/barbershop/account`);

    await opener.click();
    await page.getByRole('button', { name: 'Keep it' }).click();
    await page.goBack();
    await page.getByText('You have not talked to anybody yet').waitFor();
    await bea.context.close();
  });

  it.each([-3, 3])('sign-in works with a clock that is off by %i hours', async (hours) => {
    const { gateway, browser } = running();
    const person = testCustomer(`ida${hours}`, 'Ida', 'Holm');
    await DemoClient.signUp(gateway, person);
    const ida = await BrowserUser.come(gateway, browser);
    const shiftedMs = hours * 3_600_000;
    await ida.context.addInitScript(`{
    const { now } = Date;
    Date.now = () => now() + ${shiftedMs};
  }`);
    await ida.signIn(person);
    await ida.page.getByRole('link', { name: 'Chats' }).click();
    await ida.page.getByText('You have not talked to anybody yet').waitFor();
    const leftMs = await ida.page.evaluate<number>(
      "JSON.parse(localStorage.getItem('barbershop.session')).endsAtMs - Date.now()",
    );
    expect(leftMs / 60_000).toBeCloseTo(15, 0);
    expect(ida.complaints).toEqual([]);
    await ida.context.close();
  });

  it('signing out ends the session in all tabs and revokes the token', async () => {
    const { gateway, browser } = running();
    const person = testCustomer('carla', 'Carla', 'Berg');
    await DemoClient.signUp(gateway, person);
    const carla = await BrowserUser.come(gateway, browser);
    await carla.signIn(person, '/account');
    const other = await carla.context.newPage();
    await other.goto(carla.page.url());
    await other.getByText('signed in as carla').waitFor();
    const token = await other.evaluate<string>(
      "JSON.parse(localStorage.getItem('barbershop.session')).token",
    );
    const overview = () =>
      sendJsonRequest(gateway, 'GET', '/chat/chats/overview', undefined, {
        authorization: `Bearer ${token}`,
      });
    expect(await overview()).toEqual([]);
    await carla.page.getByRole('button', { name: 'Sign out' }).click();
    for (const page of [carla.page, other]) await page.getByRole('heading', { name: 'Come in' }).waitFor();
    await expect(overview()).rejects.toThrow('401');
    expect(await other.evaluate('localStorage.length')).toBe(0);
    await other.reload();
    await other.getByRole('heading', { name: 'Come in' }).waitFor();
    await carla.context.close();
  });

  it('a user stays signed in after a password change even if another tab clears the session', async () => {
    const { gateway, browser } = running();
    const person = testCustomer('kurt', 'Kurt', 'Roth');
    await DemoClient.signUp(gateway, person);
    const kurt = await BrowserUser.come(gateway, browser);
    const { page } = kurt;
    await kurt.signIn(person, '/account');
    const ended = Promise.withResolvers<void>();
    await page.route('**/authen/password', async (route) => {
      const response = await route.fetch();
      await page.evaluate(
        "localStorage.clear(), void dispatchEvent(new StorageEvent('storage', { key: null }))",
      );
      await page.getByRole('heading', { name: 'Come in' }).waitFor();
      await route.fulfill({ response });
      ended.resolve();
    });
    await page.getByLabel('Current password').fill(testUserPassword);
    await page.getByLabel('New password').fill('another secret');
    await page.keyboard.press('Enter');
    await ended.promise;
    await page.getByText('signed in as kurt').waitFor();
    await kurt.context.close();
  });

  it('a page restored from the back/forward cache notices that its session has ended', async () => {
    const { gateway, browser } = running();
    const person = testCustomer('jane', 'Jane', 'Roe');
    await DemoClient.signUp(gateway, person);
    const jane = await BrowserUser.come(gateway, browser);
    await jane.signIn(person, '/account');
    // Block all requests, so that no response can reveal the sign-out.
    await jane.page.route(/\/(chat|authen)\//, (route) => route.abort());
    await jane.page.evaluate(`{
    localStorage.clear();
    dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }));
  }`);
    await jane.page.getByRole('heading', { name: 'Come in' }).waitFor();
    await jane.context.close();
  });

  it('a user signs up by keyboard, changes password and deletes the account', async () => {
    const { gateway, browser } = running();
    const eva = await BrowserUser.come(gateway, browser, 375);
    const { page } = eva;
    await eva.open('/signup');
    await page.getByLabel('First name').focus();
    for (const text of ['Eva', 'Luna', 'ben', 'secret']) {
      await page.keyboard.type(text);
      await page.keyboard.press('Tab');
    }
    await page.keyboard.press('Enter');
    await page.getByText('A user with this username already exists.').waitFor();
    expect(await page.evaluate('document.activeElement.name')).toBe('username');
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.type('eva');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Account' }).click();
    await page.getByLabel('Current password').fill('wrong');
    await page.getByLabel('New password').fill('another secret');
    await page.keyboard.press('Enter');
    await page.getByText('This is not your current password.').waitFor();
    await page.getByLabel('Current password').fill('secret');
    await page.keyboard.press('Enter');
    await page.getByText('Changed. Other devices have to sign in again.').waitFor();
    await page.getByRole('button', { name: 'Delete account' }).click();
    await page.getByRole('button', { name: 'Keep it' }).click();
    await page.getByRole('button', { name: 'Delete account' }).click();
    await page.getByRole('button', { name: 'Delete it' }).click();
    await page.getByText('Your account is deleted').waitFor();
    const again = { username: 'eva', password: 'another secret' };
    await expect(sendJsonRequest(gateway, 'POST', '/authen/authen/signin', again)).rejects.toThrow(
      'Invalid credentials.',
    );
    await eva.context.close();
  });
}
