import { withEvents } from 'holdfast/events';
import { Gateways } from 'holdfast/identity';
import { withJobs } from 'holdfast/jobs';
import { defineService, isLabMode } from 'holdfast/service';
import { openCoordinator, openParticipant } from 'holdfast/transactions';
import { checkAt } from '../chat/people.ts';
import { logged } from '../deletion/logged.ts';
import { UserDeleted } from '../events.ts';
import { UpgradeGate } from '../upgrade/gate.ts';
import { Bookings } from './bookings.ts';
import { identifier } from './callers.ts';
import { type DeletionParts, deletionActions, eraseUser } from './deletion.ts';
import { AppointmentChanged, AppointmentErased } from './events.ts';
import { exportRoutes } from './export.ts';
import { limits } from './limits.ts';
import { Remind, remind } from './reminders.ts';
import { bookingRoutes } from './routes.ts';
import { sagas } from './sagas.ts';
import { migrations, type Tables } from './schema.ts';

/** Working hours and appointments. Several instances share one database. */
export function bookingService({ confirmMs }: { readonly confirmMs: number }) {
  const opened = Promise.withResolvers<DeletionParts>();
  const service = defineService({
    name: 'booking',
    database: { migrations },
    errorBody: ({ message }) => ({ detail: message }),
    limits: { bodyBytesMax: limits.bodyBytesMax },
    upstreams: { authen: { idempotent: ['POST /barbershop.authen.v1.Authen/Check'] } },
    async http(app, context) {
      const { database, env, host, log } = context;
      if (isLabMode(env))
        log.warn('AUTH=lab: ANY CLIENT may book and cancel appointments, and say who they are.');
      const parts = { sagas: await openCoordinator(app, context, sagas), clock: host.clock };
      opened.resolve(parts);
      const guard = await openParticipant(app, context, logged(deletionActions(parts), log));
      const gateways = new Gateways(context);
      const gate = new UpgradeGate(context.discovery);
      app.addHook('onClose', async () => {
        gateways.close();
        gate.close();
      });
      const check = checkAt(context);
      const bookings = new Bookings({ ...parts, database, guard, gate, check, confirmMs });
      bookingRoutes(app, bookings, identifier({ check, guard, gateways }, context));
      exportRoutes(app, context);
    },
  });
  const reminding = withJobs<{ remind: typeof Remind }, Tables>(service, {
    jobs: {
      remind: {
        on: Remind,
        handle: async ({ payload }, { tx }) => remind(tx, payload.id, await opened.promise),
      },
    },
  });
  return withEvents<{ 'erase-user': typeof UserDeleted }, Tables>(reminding, {
    publishes: [AppointmentChanged, AppointmentErased],
    consumers: {
      // For `DELETE /authen/users/delete/<id>`, which is no transaction across services.
      'erase-user': {
        on: UserDeleted,
        handle: async ({ payload }, { tx }) => eraseUser(tx, payload.userId, await opened.promise),
      },
    },
  });
}
