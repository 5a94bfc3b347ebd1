/** Release 0b06e541 ran this service to write `in-flight-0b06e541.sql`. */
import { z } from 'zod';
import { defineEvent, withEvents } from '../../events/index.ts';
import { defineService } from '../../service/index.ts';
import {
  defineSaga,
  defineTwoPhaseCommit,
  openCoordinator,
  openParticipant,
} from '../../transactions/index.ts';

export const PaidEvent = defineEvent(
  'shop.paid',
  z.object({ n: z.int(), at: z.coerce.date() }),
  ({ n }) => n % 2,
);

/** With `isBroken`, the service's refund, its commit and its handler of the first event all fail. */
export function shopWithUnfinishedWork(isBroken: boolean) {
  const note =
    (text: string, mayFail = false) =>
    async ({ tx, input = '' }) => {
      if (mayFail && isBroken) throw new Error('broken');
      await tx
        .insertInto('notes')
        .values({ text: `${text} ${JSON.stringify(input)}` })
        .execute();
    };
  const order = defineSaga('order')
    .local('hold', { run: note('hold'), compensate: note('free') })
    .remote('pay', { service: 'shop' })
    .waitFor('reply')
    .local('ship', { run: note('ship') });
  const erase = defineTwoPhaseCommit('erase', { participants: ['shop'] });
  const clients = Promise.withResolvers();
  const service = defineService({
    name: 'shop',
    database: { migrations: ['CREATE TABLE notes (text TEXT)'] },
    async http(app, context) {
      await openParticipant(app, context, {
        pay: { run: note('pay'), compensate: note('refund', true) },
        erase: { keys: () => ['ada'], commit: note('erase', true) },
      });
      clients.resolve(await openCoordinator(app, context, { order, erase }));
    },
  });
  const handle = ({ id, payload }, { tx }) =>
    note(`event ${id}`, payload.n === 1)({ tx, input: payload.at.getTime() });
  return {
    definition: withEvents(service, {
      publishes: [PaidEvent],
      consumers: { own: { on: PaidEvent, handle } },
    }),
    clients: clients.promise,
  };
}
