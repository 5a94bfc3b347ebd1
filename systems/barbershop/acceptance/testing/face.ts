import { expect, it, onTestFinished } from 'vitest';
import { shopSettings } from '../../testing/managed-shop.ts';
import { hold, logo, verify, walkIn } from '../../testing/steps.ts';

export function languageAcceptance(shop): void {
  it("mails a guest in their language, and others in the shop's", async () => {
    const { owner, guest, mail } = shop;
    const barber = await shop.newBarber();
    await expect(owner.saveSettings({ ...shopSettings, language: 'xx' })).rejects.toThrow('no translation');
    await owner.saveSettings({ ...shopSettings, language: 'fr' });
    onTestFinished(() => owner.saveSettings({ ...shopSettings, language: 'en' }));

    const email = 'sprache@example.com';
    await hold(shop, barber, '09:00', email, { language: 'de', starts_at: '2097-01-08T09:00:00Z' });
    const { access, text, html } = await mail.next(email, 'Bitte bestätigen');
    expect(text).toMatch(/Dienstag, 8\. Januar 2097, 09:00.*20,10\s€/s);
    expect(text + html).not.toContain('Gus');
    await guest.accept(access);
    expect((await mail.next(email, 'Gebucht')).text).toMatch(/^Guten Tag Gus Guest,/);

    await guest.setGuestLanguage({ ...access, language: 'es' });
    await guest.withdraw(access);
    await mail.next(email, 'Cancelada: martes, 8 de enero de 2097');

    await hold(shop, barber, '10:00', 'unknown@example.com', { language: 'xx' });
    await mail.next('unknown@example.com', 'Veuillez confirmer');
  });

  it("mails an account in its language, also about a child's booking and a barber's calendar", async () => {
    const barber = await shop.newBarber();
    const parent = await shop.newUser();
    await verify(shop, barber, 'stuhl@example.com');
    await verify(shop, parent, 'pai@example.com');
    await barber.authen.setLanguage({ language: 'de' });
    await parent.authen.setLanguage({ language: 'pt' });

    await parent.reserve({ ...walkIn(barber, shop.at('09:00')), for_name: 'Rui' });
    expect((await shop.mail.next('pai@example.com', 'Marcação feita')).text).toContain('Para Rui');
    await shop.mail.next('stuhl@example.com', 'Neue Buchung');
    await shop.guest.authen.forgotPassword({ email: 'stuhl@example.com' });
    await shop.mail.next('stuhl@example.com', 'Neues Passwort');
  });
}

export function faceAcceptance(shop): void {
  it('leads from / to the page', async () => {
    const response = await fetch(shop.gateway, { redirect: 'manual' });
    expect(response.headers.get('location')).toBe('/barbershop/');
  });
  it('serves the logo, and keeps it when a file is no image or too large', async () => {
    const { owner, guest } = shop;
    const upload = (content, type) => owner.saveLogo(undefined, { file: new Blob([content], { type }) });
    await upload(logo, 'image/jpeg');
    await expect(upload('<svg/>', 'image/png')).rejects.toThrow('PNG, JPEG or WebP');
    await expect(upload('<svg/>', 'image/svg+xml')).rejects.toThrow('Content-Type');
    await expect(upload(new Uint8Array(500_001), 'image/png')).rejects.toThrow(/500,?000/);

    const response = await fetch(shop.gateway + (await guest.shop()).face.logo_path);
    expect(response.headers.get('content-type')).toBe('image/png');
    expect(await response.bytes()).toEqual(await logo.bytes());

    await upload(new Blob([logo, new Uint8Array(490_000)]), 'image/png');
    await owner.removeLogo();
    expect((await guest.shop()).face.logo_path).toBeNull();
  });

  it("gives a mail the shop's colour and legal links, and escapes typed text", async () => {
    const { owner, guest } = shop;
    const texts = { privacy: 'We keep\n<little>.', imprint: '' };
    await owner.saveFace({ title: 'Sharp', colour: '#ffee00', ...texts });
    const { face } = await guest.shop();
    expect(face).toMatchObject({ title: 'Sharp', has_privacy: true, has_imprint: false });
    expect(await guest.legalTexts()).toEqual(texts);

    const customer = { name: '<i>{Al}</i>', email: 'markup@example.com' };
    await owner.enter(walkIn(await shop.newBarber(), shop.at('09:00'), { customer }));
    const { html, text, url } = await shop.mail.next(customer.email, 'Booked');
    expect(text).toContain('Hello <i>{Al}</i>,');
    expect(html).not.toContain('<i>');
    for (const part of [`href="${url}"`, 'background:#ffee00', '/barbershop/privacy'])
      expect(html).toContain(part);
  });

  it('orders the services, adds a new one last, and keeps an omitted description', async () => {
    const { owner } = shop;
    const shave = { name: 'Hot shave', minutes: 20, cleanup_minutes: 0, price: 9, barber_ids: null };
    await owner.orderServices({ ids: [2, 1] });
    await owner.saveService({ ...shave, description: 'With a towel' });
    await owner.saveService({ ...shave, id: (await owner.shop()).services.at(-1).id, price: 10 });

    const { services } = await owner.shop();
    expect(services.slice(0, 2)).toMatchObject([{ id: 2 }, { id: 1 }]);
    expect(services.at(-1)).toMatchObject({ description: 'With a towel', price: 10 });
  });
}
