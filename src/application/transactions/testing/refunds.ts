/** 0.12.0 ran this saga to write `testdata/in-flight-0.12.0.*.sql`, with its clock set back. */
import { z } from 'zod';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { defineSaga } from '../index.ts';

const Refund = z.object({ org: z.string(), stopsAt: z.string() });

/** With `isBroken`, each saga stops at the step that its input names. `options` are those of `defineSaga`. */
export function deskWithUnfinishedRefunds(isBroken: boolean, options?: object) {
  const note =
    (what: string) =>
    async ({ tx, input: { stopsAt } }) => {
      if (isBroken && stopsAt === what) throw new Error('Broken.');
      await tx.insertInto('notes').values({ saga: stopsAt, what }).execute();
      return what;
    };

  const refund = defineSaga('refund', Refund, options)
    .local('hold', { run: note('hold'), compensate: note('free'), attemptsMax: 1_000 })
    .waitFor('approval', { payload: z.boolean() })
    .sleep('cool-off', ({ input }) => (input.stopsAt === 'cool-off' ? 3_600_000 : 0))
    .step('pay', {
      async run({ input, results }) {
        if (!results.approval) throw new HoldfastError('aborted', 'Declined.');
        if (isBroken && input.stopsAt === 'pay') await new Promise(() => {});
      },
      compensate() {},
    })
    .local('close', { run: note('close') });

  return { migrations: ['CREATE TABLE notes (saga TEXT, what TEXT)'], transactions: { refund } };
}
