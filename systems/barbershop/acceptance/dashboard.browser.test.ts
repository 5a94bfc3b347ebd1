import { readFileSync } from 'node:fs';
import { openBrowser } from 'holdfast/service/testing/browser';
import { expect, it, onTestFinished } from 'vitest';
import { demo } from '../demo/demo.ts';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { BrowserUser } from '../testing/visitor.ts';

/** Set SCREENSHOTS to a folder to save screenshots there. */
it('an admin compares barbers, and a barber sees only their own statistics', async () => {
  const [shop, browser] = await Promise.all([BarbershopUnderTest.startSmall(), openBrowser()]);
  onTestFinished(() => browser.close().then(() => shop.stop()));
  const addressOf = (name: string) =>
    `http://${name === 'gateway' ? shop.gateway : shop.addressOf(`${name}-1`)}`;
  await demo({ addressOf, clusterKey: await shop.clusterKey(), print() {} });
  await shop.run('admin', 'carl');
  const visit = async (username: string, width: number) => {
    const visitor = await BrowserUser.come(addressOf('gateway'), browser, width);
    await visitor.page.setViewportSize({ width, height: 1_150 });
    await visitor.signIn({ username, password: 'barbershop' }, '/dashboard');
    await visitor.page.getByRole('img', { name: /^Revenue.*Rosa up to €[1-9]/ }).waitFor();
    if (process.env.SCREENSHOTS)
      await visitor.page.screenshot({ path: `${process.env.SCREENSHOTS}/${username}.png` });
    expect([await visitor.barriers('light'), visitor.complaints]).toEqual([[], []]);
    return visitor.page;
  };

  const admin = await visit('carl', 1_280);
  // The demo's visits depend on the date and the time, and so does the barber who has earned most.
  const revenueTexts = await admin.locator('.comparison td:nth-child(3)').allInnerTexts();
  const revenues = revenueTexts.map((text) => Number(text.replace(/[€,]/g, '')));
  expect(revenues.map((revenue) => revenue > 0)).toEqual([true, true, true, true]);
  expect(revenues).toEqual(revenues.toSorted((a, b) => b - a));

  await admin.getByRole('button', { name: 'Barber', exact: true }).click();
  await expect
    .poll(() => admin.getByRole('rowheader').allInnerTexts())
    .toEqual(['Amara Okafor', 'Jun Watanabe', 'Rosa Marchetti', 'Theo Lindqvist']);

  const [file] = await Promise.all([
    admin.waitForEvent('download'),
    admin.getByText('Download CSV').click(),
  ]);
  expect(readFileSync(await file.path(), 'utf8')).toMatch(/employee_id,first_name.*Rosa,Marchetti,4\.8/s);
  await admin.getByLabel('From').fill('2020-01-01');
  await admin.getByLabel('To', { exact: true }).fill('2020-01-31');
  await admin.getByRole('img', { name: /^Revenue.*Rosa up to €0/ }).waitFor();

  const rosa = await visit('rosa', 375);
  expect(await rosa.getByRole('main').innerText()).not.toMatch(/Theo|Amara/);
});
