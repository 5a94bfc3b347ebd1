import { beforeAll, describe, expect, it } from 'vitest';
import { databases } from '../testing/databases.ts';
import { smallShopOn } from '../testing/small-shop.ts';
import { walkIn } from '../testing/steps.ts';

describe.each(databases)('the customer search on %s', (_, newDatabase) => {
  const shop = smallShopOn(newDatabase);
  const namesFor = async (text) => (await shop.owner.customers({ text })).map(({ name }) => name);
  let barber: Awaited<ReturnType<typeof shop.newBarber>>;
  let days = 0;

  /** Each customer gets a later visit than the one before. */
  async function enter(names, phone = '') {
    const visits = [];
    for (const name of names)
      visits.push(
        await barber.enter(walkIn(barber, shop.at('10:00', ++days), { customer: { name, phone } })),
      );
    return visits;
  }

  beforeAll(async () => {
    barber = await shop.newBarber();
  });

  it('ranks whole words first, then beginnings of words, then the latest visit', async () => {
    await enter(['Ian Lee', 'Iana Leeds', 'Ian Leeson', 'Adrian Lee', 'Brian Lee', 'Ann Lee-Ray']);
    expect(await namesFor('Ian Lee')).toEqual([
      'Ian Lee',
      'Ian Leeson',
      'Iana Leeds',
      'Brian Lee',
      'Adrian Lee',
    ]);
    expect(await namesFor('lee')).toEqual([
      'Ann Lee-Ray',
      'Brian Lee',
      'Adrian Lee',
      'Ian Lee',
      'Ian Leeson',
      'Iana Leeds',
    ]);
  });

  it('finds a whole name among more matches than it lists', async () => {
    await enter(['Zoe Ash', ...Array.from({ length: 55 }, (_, index) => `Aa${index}zoe Ash`)]);
    const names = await namesFor('zoe ash');
    expect([names.length, names[0], names[1]]).toEqual([50, 'Zoe Ash', 'Aa54zoe Ash']);
  });

  it('ranks another spelling of a word above a part of one, and ignores a cancelled visit', async () => {
    const visits = await enter(['Eva Mueller', 'Ivo Müller', 'Udo Müller', 'Oda Grossmueller']);
    await barber.mark({ id: visits[2].id, action: 'cancel' });
    expect(await namesFor('Mueller')).toEqual([
      'Eva Mueller',
      'Ivo Müller',
      'Udo Müller',
      'Oda Grossmueller',
    ]);
  });

  it('ignores case beyond ASCII, also in the search for duplicates', async () => {
    const [first, second] = await enter(['Юлия Øst', 'юлия øst'], '555 0123');
    expect(await namesFor('ЮЛИЯ')).toEqual(['юлия øst', 'Юлия Øst']);
    expect(await namesFor('')).toHaveLength(50);
    expect((await barber.customer({ id: first.customer_id })).merge_candidates).toMatchObject([
      { id: second.customer_id },
    ]);
  });
});
