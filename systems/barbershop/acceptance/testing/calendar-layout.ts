import { expect, it, onTestFinished } from 'vitest';
import { book } from '../../testing/steps.ts';

/** `desk` returns the owner's page, the two barbers, and the steps of the calendar's suite. */
export function calendarLayoutAcceptance(shop, desk): void {
  it.each([
    [1280, 37],
    [375, 38],
  ])('keeps the calendar in place when a request arrives, at %i pixels', async (width, days) => {
    const { owner, jun, max, enter, open, entryOf } = desk();
    const { settings } = await shop.owner.shop();
    const size = owner.page.viewportSize();
    await owner.page.setViewportSize({ ...size, width });
    await shop.owner.saveSettings({ ...settings, auto_confirm: false });
    onTestFinished(async () => {
      await owner.page.setViewportSize(size);
      await shop.owner.saveSettings(settings);
    });
    await enter(jun, shop.at('10:00', days), 'Xia');
    await open(`/calendar?date=${shop.date(days)}`);
    const before = await entryOf('Xia').boundingBox();

    const request = await book(shop, max, '12:00', `asks${width}@example.com`, {
      starts_at: shop.at('12:00', days),
    });
    await owner.sees('To confirm');
    expect(await entryOf('Xia').boundingBox()).toEqual(before);
    await shop.guest.withdraw(request);
  });

  it('opens each of several visits of five minutes in a row', async () => {
    const { owner, jun, enter, open, entryOf, dialogCloses } = desk();
    const names = ['Yan', 'Zoe', 'Abe'];
    for (const [index, time] of ['10:00', '10:05', '10:10'].entries()) {
      const { id } = await enter(jun, shop.at(time, 39), names[index]);
      await jun.amend({ id, minutes: 5 });
    }
    await enter(jun, shop.at('10:15', 39), 'Bea');
    await open(`/calendar?date=${shop.date(39)}`);

    for (const name of [...names, 'Bea']) {
      await entryOf(name).click();
      await owner.page.getByRole('dialog').getByText(name).first().waitFor();
      await owner.page.keyboard.press('Escape');
      await dialogCloses();
    }
  });
}
