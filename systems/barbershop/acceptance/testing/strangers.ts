import { expect, it, onTestFinished } from 'vitest';
import { accountOf, shopSettings } from '../../testing/managed-shop.ts';
import { book, dayMs, verify } from '../../testing/steps.ts';

export function strangerAcceptance(shop): void {
  it('limits verified customers on one network by their mailboxes alone', async () => {
    const barber = await shop.newBarber();
    const network = '192.0.2.7';
    let days = 100;
    const fourHours = () => ({
      employee_id: barber.id,
      service_ids: Array(8).fill(1),
      starts_at: shop.at('01:00', days++),
    });

    const onWifi = { ...shop, guest: shop.guestFrom(network) };
    for (const number of [1, 2, 3, 4, 5])
      await book(onWifi, barber, '01:00', `guest${number}@example.com`, fourHours());

    const stranger = await shop.newUser({}, network);
    const regular = await shop.newUser({}, network);
    await verify(shop, regular, 'regular@example.com');
    for (const user of [stranger, regular]) {
      for (let count = 0; count < 4; count++) await user.reserve(fourHours());
    }

    // Verifying afterwards frees nothing, or one mailbox could empty the network's count again and again.
    await verify(shop, stranger, 'regular+1@example.com');
    const third = await shop.newUser({}, network);
    await expect(third.reserve(fourHours())).rejects.toThrow('16 hours');
    await verify(shop, third, 'regular+2@example.com');
    await expect(third.reserve(fourHours())).rejects.toMatchObject({
      publicDetails: { code: 'too_many_hours', values: [16] },
    });
  });

  it('requires a verified address by every online route, once the owner says so', async () => {
    const barber = await shop.newBarber();
    const user = await shop.newUser();
    const order = (time) => ({ employee_id: barber.id, service_ids: [1], starts_at: shop.at(time) });
    await user.reserve(order('08:00'));
    await shop.owner.saveSettings({ ...shopSettings, verified_email_required: true });
    onTestFinished(() => shop.owner.saveSettings({ ...shopSettings, verified_email_required: false }));
    await shop.owner.saveSettings(shopSettings);

    const attempts = [
      () => user.reserve(order('09:00')),
      () => user.book(order('10:00')),
      () => user.reserve({ ...order('11:00'), for_name: 'Child' }),
    ];
    for (const attempt of attempts) await expect(attempt()).rejects.toThrow('confirm your email address');
    await barber.enter({ ...order('12:00'), customer_id: user.id });
    await book(shop, barber, '13:00', 'guest@example.com');

    await verify(shop, user, 'proved@example.com');
    for (const attempt of attempts) expect((await attempt()).state).toBe('confirmed');
    await expect(attempts[0]()).rejects.toMatchObject({
      reason: 'taken',
      publicDetails: { code: 'taken' },
    });
  });

  it('lets a network sign up 30 times a day', async () => {
    const signUp = async (address, name) =>
      (await shop.guestFrom(address).ask('POST', '/authen/authen/signup', accountOf(name))).status;
    for (let count = 0; count < 30; count++)
      expect(await signUp(`2001:db8:1:${count}::1`, `stranger${count}`)).toBe(201);

    expect(await signUp('2001:db8:1::2', 'late')).toBe(429);
    expect(await signUp('2001:db8:2::2', 'neighbour')).toBe(201);
    await shop.pass(dayMs);
    expect(await signUp('2001:db8:1::2', 'late')).toBe(201);
  });
}
