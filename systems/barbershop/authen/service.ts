import { withEvents } from 'holdfast/events';
import { grpcService } from 'holdfast/grpc';
import { defineService } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { authenEvents } from '../events.ts';
import { capabilities } from '../upgrade/gate.ts';
import { accountRoutes } from './account-routes.ts';
import { type Authen, openAuthen } from './authen.ts';
import { changeRoutes } from './change-routes.ts';
import type { AuthenEnvironment } from './environment.ts';
import { exportRoutes } from './export.ts';
import { Authen as AuthenCalls } from './gen/authen_pb.js';
import { limits } from './limits.ts';
import { migrations } from './schema.ts';
import { statusRoutes } from './status-routes.ts';
import { userRoutes } from './user-routes.ts';

/** The service for accounts and authentication. Several instances share one database. */
export function authenService(environment: AuthenEnvironment) {
  // Opening needs the HTTP app, which the platform creates after the gRPC services.
  const opened = Promise.withResolvers<Authen>();
  const service = defineService({
    name: 'authen',
    metadata: capabilities,
    database: { migrations },
    errorBody: ({ message }) => ({ detail: message }),
    limits: { bodyBytesMax: limits.bodyBytesMax },
    async http(app, context) {
      const authen = await openAuthen(app, context, environment.passwordMemoryKib);
      opened.resolve(authen);
      app.addHook('onClose', () => authen.close());
      if (authen.callers.isLab) {
        context.log.warn('AUTH=lab: ANY CLIENT may see, rate and delete users, and say who they are.');
      }
      accountRoutes(app, authen, context);
      userRoutes(app, authen);
      changeRoutes(app, authen, context);
      exportRoutes(app, context);
      const { clock } = context.host;
      statusRoutes(app, authen, { clock, sleepMs: environment.sleepS * 1_000 });
    },
    grpc() {
      return [
        grpcService(AuthenCalls, {
          async check({ userId }, { headers }) {
            const { users, callers } = await opened.promise;
            if (!callers.isService(headers, 'grpc')) {
              throw new HoldfastError('unauthenticated', 'This is for services: send the cluster key.');
            }
            const user = await users.find(userId);
            if (user === undefined) throw new HoldfastError('not_found', 'User not found.');
            const { firstName, lastName, userType, session } = user;
            return { firstName, lastName, userType, session };
          },
        }),
      ];
    },
  });
  return withEvents(service, { publishes: authenEvents });
}
