import { expect, it } from 'vitest';
import { book, hangMs, verify } from '../../testing/steps.ts';

/** Tests what follows an account to its new address. */
export function newAddressAcceptance(shop): void {
  /** Ann has booked for these names as a guest, and then verified that address in her account. */
  async function family(email, names) {
    const barber = await shop.newBarber();
    const links = [];
    for (const [index, name] of names.entries()) {
      links.push(await book(shop, barber, `1${index}:00`, email, { guest: { name, email } }));
      await shop.mail.next(email, 'Booked');
    }
    const ann = await shop.newUser({ first_name: 'Ann', last_name: 'Lee' });
    await verify(shop, ann, email);
    return { barber, ann, links };
  }

  const namesIn = async (user) => (await user.myVisits()).visits.map(({ customer }) => customer);

  it('takes every relative along, and replaces the links only when an address is left', async () => {
    const names = ['Ann Lee', 'Annie Lee', 'Tim Lee'];
    const { ann, links } = await family('ann@work.example', names);
    await shop.runJobs();
    expect(shop.mail.unreadBy('ann@work.example')).toEqual([]);
    for (const link of links) await shop.guest.visit(link);

    await verify(shop, ann, 'ann@home.example');
    expect(await namesIn(ann)).toEqual(names);
    for (const link of links) await expect(shop.guest.withdraw(link)).rejects.toThrow('not found');

    const mailed = [];
    for (const _ of links)
      mailed.push(
        (await shop.guest.visit((await shop.mail.next('ann@home.example', 'Booked')).access)).customer,
      );
    expect(mailed.sort()).toEqual(names);
    expect((await shop.mail.next('ann@work.example', 'Your email address was changed')).text).toContain(
      'The bookings for Annie Lee and Tim Lee have moved',
    );
  });

  it('keeps the address and links of unticked relatives, regardless of who booked for them', async () => {
    const { barber, ann, links } = await family('lee@shared.example', ['Joe Lee', 'Tim Lee']);
    await ann.reserve({
      service_ids: [1],
      employee_id: barber.id,
      starts_at: shop.at('15:00'),
      for_name: 'Gran',
    });
    const { access: gransLink } = await shop.mail.next('lee@shared.example', 'Booked');
    const staying = (await ann.myRelatives()).filter(({ name }) => name !== 'Tim Lee');

    await ann.authen.setEmail({ email: 'ann@own.example' });
    const { access } = await shop.mail.next('ann@own.example', 'Confirm your email');
    await ann.authen.verifyEmail({ ...access, staying_ids: staying.map(({ id }) => id) });
    await shop.app.delivered(hangMs);

    expect(await namesIn(ann)).toEqual(['Tim Lee']);
    expect((await shop.mail.next('lee@shared.example', 'Your email address was changed')).text).toContain(
      'for Tim Lee have',
    );
    for (const link of [links[0], gransLink]) {
      await shop.guest.withdraw(link);
      await shop.mail.next('lee@shared.example', 'Cancelled');
    }
  });
}
