import { type AuthenticatedCaller, isOwner } from '../../../tokens.ts';
import { completeUnmarked } from '../../actions/complete-unmarked.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { DeskAccess } from '../../actions/desk-access.ts';
import { dateInZone, periodOfDates, timestampsOf } from '../../dates.ts';
import { readSettings } from '../../store/catalog.ts';
import { countUnmarked, oldestUnmarked, type UnmarkedScope } from '../../store/unmarked.ts';

/** Visits of earlier days that were neither completed nor missed, and so are not in the revenue. */
export const unmarkedHandlers = {
  async unmarked(_, context) {
    const scope = await scopeOfCaller(context);
    const [first] = await oldestUnmarked(context.database, scope, 1);
    return {
      count: await countUnmarked(context.database, scope),
      first_starts_at: first === undefined ? null : timestampsOf(first).starts_at,
      until: new Date(scope.untilMs).toISOString(),
    };
  },

  async completeUnmarked({ until }, context) {
    const allowed = await scopeOfCaller(context);
    // A page that has been open overnight completes only the days that it has counted.
    const scope = { ...allowed, untilMs: Math.min(allowed.untilMs, Date.parse(until)) };
    const completed = await context.guard.write([], (tx) => completeUnmarked(tx, scope, context));
    return { completed, remaining: await countUnmarked(context.database, scope) };
  },
} satisfies Partial<BookingHandlers>;

/** As in the report, a barber gets their own visits, and an owner gets all. */
async function scopeOfCaller(
  context: BookingContext & { readonly user: AuthenticatedCaller },
): Promise<UnmarkedScope> {
  const { database, user } = context;
  // This refuses a barber who has left.
  await DeskAccess.of(context);

  const { time_zone: zone } = await readSettings(database);
  const today = periodOfDates(zone, dateInZone(zone, nowMsOf(context)));
  return { untilMs: today.startsAtMs, barberId: isOwner(user) ? undefined : user.id };
}
