import { sql } from 'holdfast';
import type { Roster, StaffMember } from '../../contracts/access.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { loadMessages, readTranslations } from '../../languages/files.ts';
import { mailIsOffError, sendMail } from '../../mail/send.ts';
import { mailDeliveryOf, newLinkToken, pageLink, publicOriginOf } from '../../mail/settings.ts';
import { notFoundError, permissionDeniedError, refusalError } from '../../responses.ts';
import { isOwner } from '../../tokens.ts';
import { type BookingTransaction, wakeWaitingList } from '../appointments.ts';
import { type BookingHandlers, nowMsOf } from '../context.ts';
import { requireCountry } from '../customers/phones.ts';
import { isUserErased } from '../deletion.ts';
import { fetchRoster, readCatalog } from './catalog.ts';
import { changeShop } from './collisions.ts';
import { readFace, readLetterhead } from './face.ts';
import { removeHours, storeHours } from './working-time.ts';

/** The shop's settings, services, hours and closed times. */
export const shopHandlers = {
  async shop(_, context) {
    const { database, config, guard } = context;
    const roster = await fetchRoster(context);
    const catalog = await guard.read(
      () => readCatalog(database, roster),
      ({ barbers }) => barbers.map(({ id }) => userLockKey(id)),
    );
    return {
      ...catalog,
      face: await readFace(database),
      is_set_up: catalog.settings.isSetUp,
      has_owner: roster.staff.some((member) => member.is_owner),
      mode: roster.mode,
      mail: mailDeliveryOf(config, roster.is_demo),
      public_url: publicOriginOf(config),
    };
  },

  saveSettings: ({ keep_ids, cancel_ids, cancel_reason, ...given }, context) =>
    changeShop(context, { keep_ids, cancel_ids, cancel_reason }, async (tx, roster) => {
      const before = await readCatalog(tx, roster);
      if (given.country !== undefined) await requireCountry(given.country);
      if (given.language !== undefined && (await readTranslations(given.language)) === undefined)
        throw refusalError('unknown_language', given.language);

      const { isSetUp: _, ...kept } = before.settings;
      const settings = JSON.stringify({ ...kept, ...given });
      await tx
        .insertInto('shop_settings')
        .values({ id: 1, settings })
        .onConflict((conflict) => conflict.column('id').doUpdateSet({ settings }))
        .execute();

      // Hours in the shop's time zone follow it.
      for (const { id, hours } of before.barbers) {
        if (hours.time_zone === before.settings.time_zone)
          await storeHours(tx, id, { ...hours, time_zone: given.time_zone }, nowMsOf(context));
      }
      // Bookings from before the set-up get its first currency, and then keep that like any other.
      const firstCurrency = before.settings.isSetUp ? before.settings.currency : given.currency;
      if (!before.settings.isSetUp || firstCurrency !== given.currency)
        await tx
          .updateTable('appointments')
          .set({ currency: firstCurrency })
          .where('currency', 'is', null)
          .execute();
    }),

  saveService: ({ keep_ids, cancel_ids, cancel_reason, id, ...service }, context) =>
    changeShop(context, { keep_ids, cancel_ids, cancel_reason }, async (tx) => {
      const namesake = await tx
        .selectFrom('services')
        .select('id')
        .where('name', '=', service.name)
        .executeTakeFirst();
      if (namesake !== undefined && namesake.id !== id) throw refusalError('service_name_taken');

      const row = { ...service, barber_ids: JSON.stringify(service.barber_ids) };
      const position = sql<number>`(SELECT COALESCE(MAX(position), 0) FROM services)`;
      if (id === undefined)
        return tx
          .insertInto('services')
          .values({ ...row, position })
          .execute();
      return tx
        .updateTable('services')
        .set(row)
        .where('id', '=', id)
        .returning('id')
        .executeTakeFirstOrThrow(() => notFoundError('Service'));
    }),

  orderServices: ({ ids }, { database }) =>
    database.transaction().execute(async (tx) => {
      await tx.updateTable('services').set({ position: ids.length }).execute();
      for (const [position, id] of ids.entries())
        await tx.updateTable('services').set({ position }).where('id', '=', id).execute();
    }),

  removeService: (input, context) =>
    changeShop(context, input, (tx) => tx.deleteFrom('services').where('id', '=', input.id).execute()),

  saveHours: ({ id, hours, ...resolution }, context) =>
    changeShop(context, resolution, async (tx, roster) => {
      if (requireMember(roster, id).has_left || (await isUserErased(tx, id))) throw notFoundError('Barber');
      await storeHours(tx, id, hours, nowMsOf(context));
    }),

  // If authen fails here, the barber can no longer be booked, and a second attempt disables the account.
  async depart({ id, ...resolution }, context) {
    const member = requireMember(await fetchRoster(context), id);
    const leave = async (tx: BookingTransaction): Promise<void> => {
      await removeHours(tx, id, nowMsOf(context));
      await tx.deleteFrom('feeds').where('employee_id', '=', id).execute();
    };
    const result = await changeShop(context, resolution, leave, id);
    if (result.is_saved && !member.is_owner) await context.authen.disableBarber({ id });
    return result;
  },

  addBlock({ employee_id, starts_at, ends_at, reason, ...resolution }, context) {
    if (!isOwner(context.user) && employee_id !== context.user.id) throw permissionDeniedError();
    const row = {
      employee_id,
      starts_at_ms: Date.parse(starts_at),
      ends_at_ms: Date.parse(ends_at),
      reason,
    };
    if (row.ends_at_ms <= row.starts_at_ms) throw refusalError('ends_before_start');

    return changeShop(context, resolution, async (tx, roster) => {
      if (employee_id !== null) requireMember(roster, employee_id);
      const same = await tx
        .selectFrom('blocks')
        .select('id')
        .where((eb) => eb.and(row))
        .executeTakeFirst();
      if (same === undefined) await tx.insertInto('blocks').values(row).execute();
    });
  },

  removeBlock: ({ id }, { database, user }) =>
    database.transaction().execute(async (tx) => {
      const removed = await tx
        .deleteFrom('blocks')
        .where('id', '=', id)
        .returning('employee_id')
        .executeTakeFirst();
      if (removed !== undefined && !isOwner(user) && removed.employee_id !== user.id)
        throw permissionDeniedError();
      await wakeWaitingList(tx);
    }),

  async testMail({ email }, context) {
    const { database, config } = context;
    if (mailDeliveryOf(config, (await fetchRoster(context)).is_demo) === 'off') throw mailIsOffError();

    const shop = await readLetterhead(database);
    const messages = await loadMessages(undefined, shop.settings);
    const { t } = messages;
    const mail = {
      id: newLinkToken(),
      shop,
      messages,
      to: email,
      subject: t('Test mail'),
      paragraphs: [t('Your shop can send mail. Its links lead to {url}', { url: publicOriginOf(config) })],
      action: { label: t('Go to the shop'), url: pageLink(config, '/book') },
    };
    return { problem: (await sendMail(config, mail))?.text ?? null };
  },
} satisfies Partial<BookingHandlers>;

function requireMember({ staff }: Roster, id: number): StaffMember {
  const member = staff.find((each) => each.id === id);
  if (member === undefined) throw notFoundError('Barber');
  return member;
}
