import { expect, it } from 'vitest';

/** `desk` returns the owner's page, the two barbers, and the steps of the calendar's suite. */
export function deskDialogAcceptance(shop, desk): void {
  overtakenDialogAcceptance(shop, desk);
  noteDialogAcceptance(shop, desk);
  moveDialogAcceptance(shop, desk);
  swapDialogAcceptance(shop, desk);
  blockDialogAcceptance(desk);
}

function overtakenDialogAcceptance(shop, desk): void {
  it("refuses a dialog that another desk has overtaken, and then shows that desk's change", async () => {
    const { owner, jun, enter, open, entryOf, stored, dialogCloses } = desk();
    const visit = await enter(jun, shop.at('10:00', 19), 'Rae', { email: 'rae@example.com' });
    await open(`/calendar?date=${shop.date(19)}`);
    await entryOf('Rae').click();
    await owner.press('Change');
    await jun.amend({ id: visit.id, price: 17 });
    await owner.sees('€17');

    await owner.submit({ Length: '40' }, 'Save changes');
    await owner.inspect('overtaken', 'Somebody else has just changed this appointment.');
    await owner.press('Change');
    await owner.submit({ Length: '40' }, 'Save changes');
    await dialogCloses();
    expect(await stored(visit)).toMatchObject({ price: 17, ends_at: shop.at('10:40', 19) });
  });

  it('keeps a dialog open, and shows the new day, when another desk moves its visit there', async () => {
    const { owner, jun, enter, open, entryOf, stored, dialogCloses } = desk();
    const visit = await enter(jun, shop.at('10:00', 22), 'Ros');
    await open(`/calendar?date=${shop.date(22)}`);
    await entryOf('Ros').click();
    await owner.press('Change');
    await jun.move({ id: visit.id, employee_id: jun.id, starts_at: shop.at('13:05', 23) });
    await owner.sees('13:05');

    await owner.submit({ Length: '40' }, 'Save changes');
    await owner.sees('Somebody else has just changed this appointment.');
    await owner.press('Change');
    await owner.submit({ Length: '40' }, 'Save changes');
    await dialogCloses();
    expect(await stored(visit)).toMatchObject({ ends_at: shop.at('13:45', 23) });
  });

  it('refuses every change from a desk that has not seen the last one', async () => {
    const { jun, max, enter } = desk();
    const seen = await enter(jun, shop.at('10:00', 20), 'Sol');
    const { id, customer_id } = seen;
    const customer = await jun.customer({ id: customer_id });
    await max.saveStaffNote({ id, staff_note: 'Late' });
    await max.saveCustomer({ ...customer, notes: 'No dye' });
    await expect(
      jun.saveStaffNote({ id, staff_note: '', seen: { ...seen, staff_note: '' } }),
    ).rejects.toThrow('Somebody else');
    await expect(jun.saveCustomer({ ...customer, seen: customer })).rejects.toThrow('Somebody else');

    await max.amend({ id, price: 1 });
    await expect(jun.mark({ id, seen, action: 'cancel' })).rejects.toThrow('Somebody else');
    await expect(jun.cancelSeries({ id, seen })).rejects.toThrow('Somebody else');
    await expect(jun.bookSeries({ id, seen, every_weeks: 1, count: 1 })).rejects.toThrow('Somebody else');
  });
}

function noteDialogAcceptance(shop, desk): void {
  it("keeps a typed note after a conflict, shows the other desk's, and saves at the second try", async () => {
    const { jun, enter, open, entryOf, owner, stored, dialogCloses } = desk();
    const visit = await enter(jun, shop.at('10:00', 73), 'Noa');
    await open(`/calendar?date=${shop.date(73)}`);
    await entryOf('Noa').click();
    await owner.press('Staff note');
    await jun.saveStaffNote({ id: visit.id, staff_note: 'Comes late' });

    await owner.submit({ Notes: 'Brings a photo' }, 'Save changes');
    await owner.sees('For staff: Comes late');
    await owner.inspect('note-conflict', 'Save again to replace it.');
    await owner.press('Save changes');
    await dialogCloses();
    expect(await stored(visit)).toMatchObject({ staff_note: 'Brings a photo' });
  });

  it('saves a note despite a new length, and a move despite a new note', async () => {
    const { jun, enter, open, entryOf, owner, stored } = desk();
    const visit = await enter(jun, shop.at('10:00', 36), 'Nia');
    await open(`/calendar?date=${shop.date(36)}`);
    await entryOf('Nia').click();
    await owner.press('Staff note');
    await owner.page.getByLabel('Notes (only staff see them)').fill('Brings a photo');
    await jun.amend({ id: visit.id, minutes: 50 });
    await owner.sees('10:50');

    await owner.press('Save changes');
    await expect.poll(() => stored(visit)).toMatchObject({ staff_note: 'Brings a photo' });

    const seen = { ...(await stored(visit)), staff_note: '' };
    await jun.move({ id: visit.id, seen, employee_id: jun.id, starts_at: shop.at('12:00', 36) });
  });
}

function moveDialogAcceptance(shop, desk): void {
  it("moves a visit of a series without a mail, and then moves it on the other barber's terms", async () => {
    const { owner, jun, max, enter, open, entryOf, stored, drag, dialogCloses } = desk();
    const visit = await enter(jun, shop.at('10:00', 40), 'Tom', { email: 'tom@example.com' });
    await shop.owner.bookSeries({ id: visit.id, every_weeks: 1, count: 1 });
    for (const subject of ['Booked', 'Booked']) await shop.mail.next('tom@example.com', subject);
    await open(`/calendar?date=${shop.date(40)}`);

    await drag(entryOf('Tom'), { minutes: 60 });
    await owner.tick('Tell the customer');
    await owner.inspect('drop-of-series', 'Only this visit of the series changes.');
    await owner.press('Move appointment');
    await dialogCloses();

    await entryOf(/^Tom 11:00/).click();
    await owner.press('Move');
    await owner.choose('Barber', `${max.id}`);
    await owner.tick(/Max.*45 min, €32/);
    await owner.inspect('move', 'The customer gets a mail.');
    await owner.submit({ Time: '14:00' }, 'Move appointment');
    expect((await shop.mail.next('tom@example.com', 'Moved')).subject).toContain('14:00');
    expect(await stored(visit)).toMatchObject({ ends_at: shop.at('14:45', 40), price: 32 });
  });
}

function swapDialogAcceptance(shop, desk): void {
  it('swaps two visits by a drop, and back with the keyboard', async () => {
    const { owner, jun, enter, open, entryOf, stored, drag, dialogCloses } = desk();
    const ida = await enter(jun, shop.at('10:00', 71), 'Ida Berg', { email: 'ida@example.com' });
    const leo = await enter(jun, shop.at('10:30', 71), 'Leo Marsh', { phone: '020 7946 0123' });
    await jun.amend({ id: leo.id, minutes: 60 });
    const starts = async () => [await stored(ida), await stored(leo)].map((each) => each.starts_at);
    await open(`/calendar?date=${shop.date(71)}`);

    await drag(entryOf('Ida'), { minutes: 45 }, () => owner.sees('Swap with Leo Marsh'));
    await owner.sees('11:00 – 11:30');
    await owner.inspect('swap', 'The customer gets a mail.');
    await owner.press('Swap appointments');
    await dialogCloses();
    expect(await starts()).toEqual([shop.at('11:00', 71), shop.at('10:00', 71)]);
    await shop.mail.next('ida@example.com', 'Moved');

    await entryOf('Leo').press('Enter');
    await owner.press('Swap');
    await owner.choose('Swap with', `${ida.id}`);
    await owner.inspect('swap-by-keyboard', 'The customer gets a mail.');
    await owner.press('Swap appointments');
    await dialogCloses();
    expect(await starts()).toEqual([shop.at('10:00', 71), shop.at('10:30', 71)]);
  });

  it('says why two visits cannot swap', async () => {
    const { owner, jun, enter, open, entryOf, drag } = desk();
    await jun.amend({ id: (await enter(jun, shop.at('09:00', 72), 'Lara')).id, minutes: 60 });
    await enter(jun, shop.at('11:00', 72), 'Sid');
    await enter(jun, shop.at('11:30', 72), 'Ted');
    await open(`/calendar?date=${shop.date(72)}`);

    await drag(entryOf('Lara'), { minutes: 105 });
    await owner.inspect('swap-refused', 'Lara and Sid cannot swap. Their lengths differ: 60 and 30 min');
    await owner.press('Go back');
    await owner.page.locator('.ghost').waitFor({ state: 'detached' });
  });

  it('moves a visit that is dropped on a no-show', async () => {
    const { owner, jun, enter, open, entryOf, stored, drag, dialogCloses } = desk();
    await jun.mark({ id: (await enter(jun, shop.at('14:00', -1), 'Nobody')).id, action: 'noShow' });
    const visit = await enter(jun, shop.at('15:00', -1), 'Uli');
    await open(`/calendar?date=${shop.date(-1)}`);

    await drag(entryOf('Uli'), { minutes: -60 });
    await owner.press('Move appointment');
    await dialogCloses();
    expect((await stored(visit)).starts_at).toBe(shop.at('14:00', -1));
    await jun.mark({ id: visit.id, action: 'complete' });
  });
}

function blockDialogAcceptance(desk): void {
  it('proposes to block the barber who is shown, and otherwise nobody', async () => {
    const { owner, max, open } = desk();
    const who = owner.page.getByRole('dialog').getByLabel('Who', { exact: true });
    await open('/calendar');
    await owner.press('Block time');
    await owner.inspect('block-time', 'Whole days');
    expect(await who.evaluate((select) => select.validity.valueMissing)).toBe(true);

    await open(`/calendar?barber=${max.id}`);
    await owner.page.getByRole('heading', { name: /^Max/ }).waitFor();
    await owner.press('Block time');
    expect(await who.inputValue()).toBe(`${max.id}`);
  });

  it("gives the choice of whose time is blocked the dialog's whole width", async () => {
    const { owner, open } = desk();
    await open('/calendar');
    await owner.press('Block time');

    const widthOf = async (label) =>
      (await owner.page.getByRole('dialog').getByLabel(label).boundingBox()).width;
    expect(await widthOf(/^Who\b/)).toBe(await widthOf(/^Reason/));
  });
}
