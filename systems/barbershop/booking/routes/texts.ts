import type { textOperations } from '../../contracts/texts.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { sendingOutcomeOf } from '../../mail/problems.ts';
import type { HandlersOf } from '../actions/context.ts';
import { DeskAccess } from '../actions/desk-access.ts';
import { setWantsTexts } from '../actions/opt-outs.ts';
import { storeDailyTextsMax } from '../store/texts.ts';
import { changeOwn, requireOwn } from './customers/visits.ts';

// It is loaded on first use, because it would add to an idle shop's memory.
const overview = () => import('../texts/overview.ts');

/** Reminders by text message. */
export const textHandlers: HandlersOf<typeof textOperations> = {
  texts: async (_, context) => (await overview()).readTextOverview(context),
  saveTextLimit: ({ daily_max: dailyMax }, { tx }) => storeDailyTextsMax(tx, dailyMax),
  testText: async ({ phone }, context) =>
    sendingOutcomeOf(await (await overview()).sendTestText(phone, context)),

  async ownTexts(access, context) {
    const { customerId } = await requireOwn(context.database, access, context);
    return (await overview()).readTextChoice(customerId, context);
  },

  setOwnTexts: ({ is_on: isOn, ...access }, context) =>
    changeOwn(access, context, (tx, { customerId }) => setWantsTexts(tx, customerId, isOn)),

  async customerTexts({ id }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.wait([userLockKey(id)]);
    await access.requireCustomer(context.database, id);
    return (await overview()).readTextChoice(id, context);
  },

  async setCustomerTexts({ id, is_on: isOn }, context) {
    const { guard, tx } = context;
    const access = await DeskAccess.of(context);
    await guard.wait([userLockKey(id)]);
    await guard.check(tx, [userLockKey(id)]);

    await access.requireCustomer(tx, id);
    await setWantsTexts(tx, id, isOn);
  },
};
