import { type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { DeskAccess } from '../../actions/desk-access.ts';
import { bookSeries, cancelSeries, planSeries } from '../../actions/series.ts';
import { visitsForStaff } from '../../views.ts';

/** A series is a number of ordinary appointments that share a `series_id`. */
export const seriesHandlers = {
  async seriesDates(repetition, context) {
    const access = await DeskAccess.of(context);
    const first = await access.requireAppointment(context.database, repetition.id);
    return planSeries(context.database, first, repetition, access, nowMsOf(context));
  },

  async bookSeries({ skip, ...repetition }, context) {
    const access = await DeskAccess.of(context);
    const skippedMs = skip.map(Date.parse);

    return context.guard.write([], async (tx) => {
      const booked = await bookSeries(tx, repetition, skippedMs, access, context);
      return visitsForStaff(tx, booked, access.roster);
    });
  },

  async cancelSeries({ reason, tell_customer: tellsCustomer, ...named }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], (tx) =>
      cancelSeries(tx, named, { reason, tellsCustomer }, access, context),
    );
  },
} satisfies Partial<BookingHandlers>;
