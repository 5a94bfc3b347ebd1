import { beforeAll, describe, expect, it } from 'vitest';
import { databases, queryBooking } from '../testing/databases.ts';
import { accountOf, password, visitorAt } from '../testing/managed-shop.ts';
import { smallShopOn } from '../testing/small-shop.ts';
import { dayMs, hold, walkIn } from '../testing/steps.ts';

describe.each(databases)(
  'what a shop on %s does not double, overwrite or cancel unseen',
  (_, newDatabase) => {
    const shop = smallShopOn(newDatabase);
    let barbers: Awaited<ReturnType<typeof shop.newBarber>>[];

    beforeAll(async () => {
      barbers = [await shop.newBarber(), await shop.newBarber(), await shop.newBarber()];
    });

    it('books once for concurrent requests of one form, also with different barbers', async () => {
      for (const time of ['08:00', '09:00', '10:00']) {
        const form_id = crypto.randomUUID();
        const visits = await Promise.all(
          barbers.map((barber) => shop.owner.enter(walkIn(barber, shop.at(time), { form_id }))),
        );
        expect(new Set(visits.map(({ id }) => id)).size).toBe(1);
        expect(visits.filter((visit) => visit.is_earlier)).toHaveLength(2);
      }
    });

    it('books nothing until the desk has chosen between two phone numbers', async () => {
      const enter = (time, phone, more = {}) => {
        const customer = { name: 'Flo', email: 'flo@example.com', phone };
        return shop.owner.enter(walkIn(barbers[0], shop.at(time), { customer, ...more }));
      };
      const { customer_id: id } = await enter('11:00', '555 0001');

      await expect(enter('12:00', '555 0002')).rejects.toThrow('known with the phone number 555 0001');
      await enter('12:00', '555 0002', { replaces_phone: true });
      expect(await shop.owner.customer({ id })).toMatchObject({ phone: '555 0002', visits: [{}, {}] });
    });

    it('releases a declined hold', async () => {
      await hold(shop, barbers[0], '13:00', 'nay@example.com');
      const { access } = await shop.mail.next('nay@example.com', 'Please confirm');
      expect(await shop.guest.declineHold(access)).toEqual({ is_released: true });
    });

    // This test comes last, because it moves the clock.
    it('warns of a deletion also when a visit moves beyond it, and then keeps no address', async () => {
      const email = 'del@example.com';
      await shop.guest.authen.signUp(accountOf('del'));
      const { token, user_id: userId } = await shop.guest.authen.signIn({ username: 'del', password });
      const del = visitorAt(shop.gateway, async () => ({ authorization: `Bearer ${token}` }));
      await del.authen.setEmail({ email });
      await del.authen.verifyEmail((await shop.mail.next(email, 'Confirm your email')).access);
      await expect.poll(() => shop.owner.customers({ text: email })).toHaveLength(1);

      const reserve = (time, days) =>
        del.reserve({ service_ids: [1], employee_id: barbers[0].id, starts_at: shop.at(time, days) });
      const { id } = await reserve('14:00', 10);
      await reserve('15:00', 40);
      const mailOfMove = async (days) => {
        await del.reschedule({ id, starts_at: shop.at('14:00', days) });
        return (await shop.mail.next(email, 'Moved')).text;
      };
      expect(await mailOfMove(20)).not.toContain('deleted');

      await del.ask('DELETE', `/accounts/${userId}?mode=saga&grace_s=${30 * 86_400}`);
      const { text } = await shop.mail.next(email, 'Deleting your account');
      expect(text.match(/\d+:\d\d(?=: Cut)/g)).toEqual(['15:00']);
      expect(await mailOfMove(35)).toContain('Your account will be deleted.');

      await shop.pass(31 * dayMs);
      await expect.poll(() => shop.owner.customers({ text: email })).toEqual([]);
      const tables = await queryBooking(
        shop,
        newDatabase
          ? "SELECT tablename AS name FROM pg_tables WHERE schemaname = 'booking'"
          : "SELECT name FROM sqlite_schema WHERE type = 'table'",
      );
      expect(tables).toContainEqual({ name: 'booking_failed_mails' });
      for (const { name } of tables)
        expect(JSON.stringify(await queryBooking(shop, `SELECT * FROM ${name}`)), name).not.toContain(
          email,
        );
    });
  },
);
