import type { Roster, StaffMember } from '../../../contracts/access.ts';
import type { ChangeResult, Resolution } from '../../../contracts/shop.ts';
import { userLockKey } from '../../../deletion/wire.ts';
import { loadMessages } from '../../../languages/files.ts';
import { sendingOutcomeOf } from '../../../mail/problems.ts';
import { mailIsOffError, sendMail } from '../../../mail/send.ts';
import { mailDeliveryOf, newLinkToken, pageLink, publicOriginOf } from '../../../mail/settings.ts';
import { notFoundError, permissionDeniedError, refusalError } from '../../../responses.ts';
import { isOwner } from '../../../tokens.ts';
import { fillAccountNames } from '../../actions/accounts.ts';
import { applyShopChange, type ShopChange } from '../../actions/change-shop.ts';
import { wakeWaitingList } from '../../actions/changes.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { removeCalendarsOf } from '../../actions/private-calendars.ts';
import { fetchRoster } from '../../actions/roster.ts';
import { saveSettings } from '../../actions/settings.ts';
import { phoneCallsFor } from '../../mails/reach.ts';
import { deleteFeed } from '../../store/barbers.ts';
import { addBlock, deleteBlock } from '../../store/blocks.ts';
import { readCatalog } from '../../store/catalog.ts';
import type { BookingTransaction } from '../../store/database.ts';
import { isUserErased } from '../../store/deletions.ts';
import { removeHours, storeHours } from '../../store/hours.ts';
import { storeMailTest } from '../../store/mail-readiness.ts';
import { deletePicture } from '../../store/pictures.ts';
import { readRevision, requireRevision } from '../../store/revision.ts';
import { deleteService, orderServices, storeService } from '../../store/services.ts';
import { readFace, readLetterhead, readShopUid } from '../../store/shop.ts';
import { shownVisits } from '../../views.ts';
import { offsetTableOf } from '../../zones.ts';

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
      clock: offsetTableOf(catalog.settings.time_zone, nowMsOf(context)),
      face: await readFace(database),
      is_set_up: catalog.settings.isSetUp,
      is_data_gone: database.status().servers.some((server) => server.isGone),
      has_owner: roster.staff.some((member) => member.is_owner),
      mode: roster.mode,
      mail: mailDeliveryOf(config, roster.is_demo),
      calendar_uid: await readShopUid(database),
      public_url: publicOriginOf(config),
    };
  },

  shopRevision: async (_, { database }) => ({ revision: await readRevision(database) }),

  saveSettings: ({ keep_ids, cancel_ids, cancel_reason, revision, ...given }, context) =>
    changeShop(context, { keep_ids, cancel_ids, cancel_reason, revision }, (tx, roster) =>
      saveSettings(tx, given, roster, context),
    ),

  saveService: ({ keep_ids, cancel_ids, cancel_reason, revision, id, ...service }, context) =>
    changeShop(context, { keep_ids, cancel_ids, cancel_reason, revision }, (tx, roster) => {
      for (const own of service.barber_terms ?? []) requireMember(roster, own.employee_id);
      return storeService(tx, id, service);
    }),

  async orderServices({ ids, revision }, { tx }) {
    await requireRevision(tx, revision);
    await orderServices(tx, ids);
  },

  removeService: (input, context) => changeShop(context, input, (tx) => deleteService(tx, input.id)),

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
      await deleteFeed(tx, id);
      await removeCalendarsOf(tx, id);
      await deletePicture(tx, id);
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
      await addBlock(tx, row);
    });
  },

  removeBlock: ({ id }, { database, user }) =>
    database.transaction().execute(async (tx) => {
      const removed = await deleteBlock(tx, id);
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
    const problem = await sendMail(config, mail);
    await storeMailTest(database, config, { isSent: problem === undefined, atMs: nowMsOf(context) });
    return sendingOutcomeOf(problem);
  },
} satisfies Partial<BookingHandlers>;

function requireMember({ staff }: Roster, id: number): StaffMember {
  const member = staff.find((each) => each.id === id);
  if (member === undefined) throw notFoundError('Barber');
  return member;
}

async function changeShop(
  context: BookingContext,
  { revision, ...resolution }: Resolution & { readonly revision?: string | undefined },
  change: ShopChange,
  leavingId?: number,
): Promise<ChangeResult> {
  const roster = await fetchRoster(context);
  const checked: ShopChange = (tx) => requireRevision(tx, revision).then(() => change(tx, roster));
  const { isSaved, affected } = await applyShopChange(context, roster, resolution, checked, leavingId);
  if (!isSaved) await fillAccountNames(context);

  return {
    is_saved: isSaved,
    collisions: isSaved ? [] : await shownVisits(context.database, affected, roster),
    to_phone: await phoneCallsFor(affected, roster, context),
  };
}
