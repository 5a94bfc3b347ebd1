import { HoldfastError, implement } from 'holdfast';
import { grpcService } from 'holdfast/grpc';
import { keyCheck } from 'holdfast/service';
import { AuthenApi } from '../contracts/authen.ts';
import { withTransactionPhaseLogging } from '../deletion/logged.ts';
import { authenEvents } from '../events.ts';
import { detailErrorBody } from '../responses.ts';
import { rollingUpgradeCapabilities } from '../upgrade/gate.ts';
import { addGrantAdminRoute } from './admin-route.ts';
import { type AuthenStartContext, createAuthenComponents } from './authen.ts';
import { addUserChangeFeedRoutes } from './change-routes.ts';
import { authenUserDeletionActions } from './deletion.ts';
import type { AuthenEnvironment } from './environment.ts';
import { addBarberExportRoutes } from './export.ts';
import { Authen } from './gen/authen_pb.js';
import { authenApiHandlers, authenticate } from './handlers.ts';
import { limits } from './limits.ts';
import { migrations } from './schema.ts';
import type { UserRepository } from './users.ts';

const forms = ['signUp', 'changePassword'];

/** The service for accounts and authentication. Several instances share one database. */
export function authenService(environment: AuthenEnvironment) {
  // The gRPC services are created before the state, so they get the users through this promise.
  const opened = Promise.withResolvers<UserRepository>();
  return implement(AuthenApi, {
    metadata: rollingUpgradeCapabilities,
    database: { migrations },
    limits: { bodyBytesMax: limits.bodyBytesMax },
    publishes: authenEvents,
    start: (context: AuthenStartContext) => createAuthenComponents(context, environment),
    stop: (authen) => authen.close(),
    authenticate,
    authorize: { users: ({ userType }) => userType === 'admin' },
    errorBody(error) {
      const { operation = '', reason, fields, message } = error;
      if (reason === 'taken') return { username: [message] };
      if (fields === undefined || !forms.includes(operation)) return detailErrorBody(error);
      return Object.fromEntries(fields.map((each) => [each.field, [each.message]]));
    },
    handlers: authenApiHandlers,
    allow: { actions: ['gateway'] },
    actions: ({ host, log, state }) =>
      withTransactionPhaseLogging(
        authenUserDeletionActions(host.clock, (id) => state.accounts.noteErased(id)),
        log,
      ),
    http(app, context) {
      opened.resolve(context.state.users);
      addGrantAdminRoute(app, context.state.accounts, context);
      addUserChangeFeedRoutes(app, context.state, context);
      addBarberExportRoutes(app, context);
    },
    grpc: ({ env }) => [
      grpcService(Authen, {
        async check({ userId }, { headers }) {
          // If no cluster key is configured, any caller counts as a service, since no gateway routes gRPC
          // here.
          if (!keyCheck(env.clusterKey)(headers))
            throw new HoldfastError('unauthenticated', 'This is for services: send the cluster key.');
          const user = await (await opened.promise).find(userId);
          if (user === undefined) throw new HoldfastError('not_found', 'User not found.');
          const { firstName, lastName, userType, session } = user;
          return { firstName, lastName, userType, session };
        },
      }),
    ],
  });
}
