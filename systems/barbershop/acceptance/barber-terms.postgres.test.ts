import { describe, expect, it } from 'vitest';
import { databases } from '../testing/databases.ts';
import { cut, smallShopOn } from '../testing/small-shop.ts';
import { book, hold, walkIn } from '../testing/steps.ts';

/** The master takes 45 minutes and 35 euros for what the junior does in 30 for 20. */
async function hireTwo(shop) {
  const junior = await shop.newBarber();
  const master = await shop.newBarber();
  const barber_terms = [{ employee_id: master.id, minutes: 45, price: 35 }];
  await shop.owner.saveService({ ...cut, id: 1, barber_terms });
  return { junior, master };
}

describe.each(databases)('own prices and durations on %s', (_, newDatabase) => {
  const shop = smallShopOn(newDatabase);

  it('quotes the exact terms for any barber, and books no others', async () => {
    const { junior, master } = await hireTwo(shop);
    const wanted = { service_ids: [1], starts_at: shop.at('10:00') };
    const expected = await shop.guest.quote(wanted);
    expect(expected).toEqual({ employee_id: junior.id, minutes: 30, price: 20, currency: 'EUR' });

    await shop.owner.enter(walkIn(junior, wanted.starts_at));
    await expect(hold(shop, {}, '10:00', 'any@example.com', { expected })).rejects.toThrow('has changed');
    const held = await hold(shop, {}, '10:00', 'any@example.com', {
      expected: await shop.guest.quote(wanted),
    });
    expect(held).toMatchObject({ employee_id: master.id, price: 35, ends_at: shop.at('10:45') });
    expect((await shop.mail.next('any@example.com', 'Please confirm')).text).toContain('€35.00');
  });

  it("gives a customer who changes barber that barber's terms, and keeps them if staff do", async () => {
    const { junior, master } = await hireTwo(shop);
    const access = await book(shop, junior, '10:00', 'move@example.com');
    const move = { ...access, employee_id: master.id, starts_at: shop.at('11:00') };
    await expect(shop.guest.reschedule({ ...move, expected: { minutes: 30, price: 20 } })).rejects.toThrow(
      'has changed',
    );
    await shop.guest.reschedule({ ...move, expected: await shop.guest.quoteMove(move) });
    const ofMaster = { price: 35, services: [{ price: 35 }], ends_at: shop.at('11:45') };
    expect(await shop.guest.visit(access)).toMatchObject(ofMaster);

    await shop.owner.move({ ...move, employee_id: junior.id });
    expect(await shop.guest.visit(access)).toMatchObject(ofMaster);
    await shop.owner.amend({ id: access.id, service_ids: [1] });
    expect(await shop.guest.visit(access)).toMatchObject({ price: 20, ends_at: shop.at('11:30') });
  });

  it('repeats a visit at a given price, and otherwise at its own', async () => {
    const { junior } = await hireTwo(shop);
    const { id } = await shop.owner.enter(walkIn(junior, shop.at('10:00')));
    await shop.owner.saveService({ ...cut, id: 1, price: 22 });
    expect(await shop.owner.bookSeries({ id, every_weeks: 1, count: 1 })).toMatchObject([{ price: 20 }]);
    expect(await shop.owner.bookSeries({ id, every_weeks: 2, count: 1, price: 22 })).toMatchObject([
      { price: 22, services: [{ price: 22 }] },
    ]);
  });

  it('keeps the terms if a request has none or bad ones, until the barber is deleted', async () => {
    const { master } = await hireTwo(shop);
    const own = { employee_id: master.id, minutes: 45, price: 35 };
    const save = (barber_terms) => shop.owner.saveService({ ...cut, id: 1, barber_terms });
    const stored = async () => (await shop.guest.shop()).services[0].barber_terms;

    await save(undefined);
    await expect(save([own, own])).rejects.toThrow('each barber once');
    await expect(save([{ ...own, minutes: 0 }])).rejects.toThrow('minutes');
    await expect(save([{ ...own, employee_id: 999 }])).rejects.toThrow('Barber not found');
    expect(await stored()).toEqual([own]);

    await master.ask('DELETE', `/accounts/${master.id}`);
    expect(await stored()).toEqual([]);
  });
});
