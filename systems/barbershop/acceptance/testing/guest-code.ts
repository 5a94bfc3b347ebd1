import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseCalendar } from '../../testing/mail-server.ts';
import { personAt } from '../../testing/person.ts';

/** A guest's way from a held time to the booking, with the browser's Back button. */
export function guestCodeAcceptance(shop, come, barber): void {
  it('leads a guest back to their code, releases a hold for another time, and saves the entry', async () => {
    const visitor = await come(390);
    await visitor.open(`/book/${barber().id}`);
    const guest = personAt(visitor, true);
    const { page } = guest;
    await guest.tick('Cut');
    await guest.press('Continue');
    await guest.press('15:00');
    await guest.submit({ 'Your name': 'Lou', Email: 'lou@example.com' }, 'Book this time');
    await shop.mail.next('lou@example.com', 'Please confirm');
    await guest.sees('Six-digit code');

    await page.goBack();
    await guest.inspect('own-hold', /We are holding .*15:00/);
    await guest.follow('Details');
    await guest.sees('Six-digit code');
    await page.goBack();
    await guest.press('16:00');
    await guest.press('Book this time');

    const { code } = await shop.mail.next('lou@example.com', 'Please confirm');
    await guest.sees('Six-digit code');
    await page.goBack();
    await guest.sees('15:00');
    await guest.press('Enter the code');
    await guest.submit({ 'Six-digit': code }, 'Confirm booking');
    await guest.inspect('add-to-calendar', 'You are booked');

    const [download] = await Promise.all([page.waitForEvent('download'), guest.press('Add to calendar')]);
    const { uid, start } = (await shop.mail.next('lou@example.com', 'Booked')).event;
    expect(parseCalendar(readFileSync(await download.path(), 'utf8'))).toMatchObject([{ uid, start }]);
    expect(start).toBe(shop.at('16:00', 0));
    expect(guest.complaints).toEqual([]);
  });
}
