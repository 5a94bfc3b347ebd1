import { describe, expect, it } from 'vitest';
import { databases } from '../testing/databases.ts';
import { ServedShop } from '../testing/served-shop.ts';
import { cut, smallShopOn } from '../testing/small-shop.ts';
import { logo } from '../testing/steps.ts';

const face = { title: '', colour: null, privacy: '', imprint: '' };
const png = (...parts) => ({ file: new Blob(parts, { type: 'image/png' }) });
const bytesAt = async ({ gateway }, path) => (await fetch(gateway + path)).bytes();

describe.each(databases)('the shop front on %s', (database, newDatabase) => {
  const shop = smallShopOn(newDatabase);

  it('serves the page with an escaped link preview, and the headers of its other addresses', async () => {
    const plain = await fetch(`${shop.gateway}/barbershop/account`);
    expect(await (await fetch(shop.gateway)).text()).toContain(
      'content="Book an appointment · 1 High St, Town"',
    );
    await shop.owner.saveFace({ ...face, about: '"><b>Cuts for $& less' });
    await shop.owner.saveFace(face);
    await shop.owner.saveCover(undefined, png(logo));
    const { cover_path: coverPath } = (await shop.guest.shop()).face;

    for (const path of ['/', '/barbershop', '/barbershop/book?from=bio', '/barbershop/book/2']) {
      const response = await fetch(shop.gateway + path);
      const html = await response.text();
      expect(html).toContain('<title>Cut; &#34;Dry&#34;, &#38; Co</title>');
      expect(html).toContain('"og:description" content="&#34;&#62;&#60;b&#62;Cuts for $&#38; less"');
      expect(html).toContain(`"og:image" content="${shop.gateway}${coverPath}"`);
      for (const name of [
        'content-security-policy',
        'referrer-policy',
        'x-content-type-options',
        'cache-control',
      ])
        expect(response.headers.get(name)).toBe(plain.headers.get(name));
    }
  });

  it('keeps a picture when the next file is no image or too large', async () => {
    const { owner } = shop;
    for (const [save, bytesMax] of [
      [(file) => owner.saveCover(undefined, file), 160_000],
      [(file) => owner.savePortrait({ id: owner.id }, file), 16_000],
    ]) {
      await save(png(logo));
      await expect(save(png('<svg/>'))).rejects.toThrow('PNG, JPEG or WebP');
      await expect(save(png(logo, new Uint8Array(bytesMax)))).rejects.toThrow(/160?,?000/);
    }
    await expect(owner.savePortrait({ id: 999 }, png(logo))).rejects.toThrow('Barber not found');

    const { cover_path: coverPath, portraits } = (await owner.shop()).face;
    for (const path of [coverPath, portraits[0].path])
      expect(await bytesAt(shop, path)).toEqual(await logo.bytes());
    await owner.removeCover();
    await owner.removePortrait({ id: owner.id });
    expect((await owner.shop()).face).toMatchObject({ cover_path: null, portraits: [] });
  });

  it('removes the portrait of a barber who leaves or is deleted', async () => {
    for (const part of [
      (id) => shop.owner.depart({ id }),
      (id) => shop.owner.ask('DELETE', `/accounts/${id}`),
    ]) {
      const { id } = await shop.newBarber();
      await shop.owner.savePortrait({ id }, png(logo));
      await part(id);
      await expect(shop.guest.portrait({ id })).rejects.toThrow('not found');
    }
  });

  it("gives each barber's next free time, or none", async () => {
    const barbers = [await shop.newBarber(), await shop.newBarber()];
    for (const [index, days] of [10, 100].entries())
      await shop.owner.addBlock({
        employee_id: barbers[index].id,
        starts_at: shop.at('00:00', 0),
        ends_at: shop.at('09:00', days),
      });

    expect(await shop.guest.nextTimes({})).toEqual([
      { employee_id: barbers[0].id, starts_at: shop.at('09:00', 10) },
      { employee_id: barbers[1].id, starts_at: null },
    ]);
  });

  // On PostgreSQL, a restore needs another database.
  if (database === 'SQLite')
    it('restores pictures, groups and own terms from a backup', async () => {
      const { owner, served } = shop;
      await owner.saveCover(undefined, png(logo));
      await owner.savePortrait({ id: owner.id }, png(logo));
      await owner.saveService({
        ...cut,
        id: 1,
        group: 'Hair',
        barber_terms: [{ employee_id: owner.id, price: 9 }],
      });
      const before = await owner.shop();
      await using elsewhere = new ServedShop();
      const run = async (command) =>
        expect(await served.run([command, `${elsewhere.folder}/shop.tgz`, '--yes'])).toMatchObject({
          code: 0,
        });

      await run('backup');
      await owner.removeCover();
      await owner.removeService({ id: 1 });
      await shop.restart(() => run('restore'));
      expect(await shop.guest.shop()).toEqual(before);
      expect(await bytesAt(shop, before.face.cover_path)).toEqual(await logo.bytes());
    });
});
