import { expect, it } from 'vitest';

/** `desk` returns the owner's page, the two barbers, and the steps of the calendar's suite. */
export function deskDialogAcceptance(shop, desk): void {
  overtakenDialogAcceptance(shop, desk);
  noteDialogAcceptance(shop, desk);
  moveDialogAcceptance(shop, desk);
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
  it("parks a visit of a series without a mail, and then moves it on the other barber's terms", async () => {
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

function blockDialogAcceptance(desk): void {
  it("gives the choice of whose time is blocked the dialog's whole width", async () => {
    const { owner, open } = desk();
    await open('/calendar');
    await owner.press('Block time');

    const widthOf = async (label) =>
      (await owner.page.getByRole('dialog').getByLabel(label).boundingBox()).width;
    expect(await widthOf(/^Who\b/)).toBe(await widthOf(/^Reason/));
  });
}
