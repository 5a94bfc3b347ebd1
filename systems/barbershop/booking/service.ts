import { implement } from 'holdfast';
import type { AuthenticationRequest, Middleware, MiddlewareContext } from 'holdfast/api';
import type { ServiceContext } from 'holdfast/service';
import { AuthenApi } from '../contracts/authen.ts';
import { linkPreviewPaths, pagePrefix } from '../contracts/page-paths.ts';
import { BookingWithTransferApi } from '../contracts/transfer.ts';
import { withTransactionPhaseLogging } from '../deletion/logged.ts';
import { scrubBeforeStop } from '../deletion/scrub.ts';
import { userLockKey } from '../deletion/wire.ts';
import { AppointmentChanged, AppointmentErased, EmailVerified, UserDeleted } from '../events.ts';
import { detailErrorBody, handleStatusRequest, permissionDeniedError } from '../responses.ts';
import { forgetDevicesAfterRestore } from '../restored-devices.ts';
import {
  type AuthenticatedCaller,
  isOfManagedAccount,
  isUnauthenticatedError,
  openIdentityVerifier,
} from '../tokens.ts';
import { createGrpcUserLookup } from '../user-lookup.ts';
import { storeAccount } from './actions/accounts.ts';
import {
  type BookingContext,
  type BookingHandlers,
  type BookingState,
  calendarTopic,
} from './actions/context.ts';
import { bookingUserDeletionActions, eraseUser } from './actions/erase.ts';
import { bookingSagas } from './actions/sagas.ts';
import { jobHandlers } from './job-handlers.ts';
import { limits } from './limits.ts';
import { holdHandlers } from './routes/customers/holds.ts';
import { regularHandlers } from './routes/customers/regulars.ts';
import { timeHandlers } from './routes/customers/times.ts';
import { customerHandlers } from './routes/customers/visits.ts';
import { waitingListHandlers } from './routes/customers/waiting-list.ts';
import { calendarHandlers } from './routes/desk/calendar.ts';
import { customerRecordHandlers } from './routes/desk/customer-records.ts';
import { feedHandlers } from './routes/desk/feeds.ts';
import { mergeHandlers } from './routes/desk/merges.ts';
import { seriesHandlers } from './routes/desk/series.ts';
import { deskTimeHandlers } from './routes/desk/times.ts';
import { unmarkedHandlers } from './routes/desk/unmarked.ts';
import { deskVisitHandlers } from './routes/desk/visits.ts';
import { mailHandlers } from './routes/mails.ts';
import { privateCalendarHandlers } from './routes/private-calendars.ts';
import { authorize } from './routes/roles.ts';
import { faceHandlers } from './routes/shop/face.ts';
import { pageHeaders, pageWithLinkPreview } from './routes/shop/link-preview.ts';
import { noteUntrustedProxy, readinessHandlers } from './routes/shop/readiness.ts';
import { reportHandlers } from './routes/shop/reports.ts';
import { shopHandlers } from './routes/shop/settings.ts';
import { slotHandlers } from './routes/slots.ts';
import { textHandlers } from './routes/texts.ts';
import { transferHandlers } from './routes/transfer.ts';
import { isUserErased } from './store/deletions.ts';
import { migrations } from './store/migrations.ts';
import type { BookingTables } from './store/schema.ts';
import { ensureShopIdentity } from './store/shop.ts';
import { addAppointmentExportRoutes } from './store/warehouse-export.ts';
import { importInProgress } from './transfer/write-pause.ts';
import { bookingVariables, requireNumberInTexts } from './variables.ts';

async function start(
  context: ServiceContext<BookingTables> & Pick<BookingContext, 'guard' | 'config'>,
): Promise<BookingState> {
  const { database, guard, config } = context;
  requireNumberInTexts(config);
  await ensureShopIdentity(database);
  await forgetDevicesAfterRestore(context, 'guest_devices');

  const check = createGrpcUserLookup(context);
  const identities = openIdentityVerifier<AuthenticatedCaller>(context, {
    claimed: check,
    async holder(token, isDirect) {
      await guard.wait([userLockKey(token.id)]);
      if (await isUserErased(database, token.id)) return undefined;
      return isDirect || isOfManagedAccount(token) ? check(token.id) : token;
    },
  });

  async function close(): Promise<void> {
    identities.close();
    await scrubBeforeStop(context);
  }
  return { check, identities, fallbackMode: undefined, untrustedProxy: undefined, close };
}

async function authenticate(
  { headers, operation }: AuthenticationRequest,
  { state: { identities } }: BookingContext,
): Promise<AuthenticatedCaller | undefined> {
  try {
    return await identities.identify(headers);
  } catch (error) {
    const isAnonymous = !headers.authorization && isUnauthenticatedError(error);
    if (isAnonymous && operation.auth === 'optional') return undefined;
    throw isAnonymous && identities.isLab ? permissionDeniedError() : error;
  }
}

/** A write waits for an import, and then tells the open calendars. */
const aroundWrites: Middleware<BookingContext & MiddlewareContext<AuthenticatedCaller>> = async (
  { request, operation, notifications, state },
  next,
) => {
  const isRead = request.method === 'GET' || operation.idempotent === true;
  if (isRead) return next();

  await importInProgress(state);
  const outcome = await next();
  if (outcome.status < 400) notifications.notify(calendarTopic);
  return outcome;
};

const handlers: BookingHandlers = {
  ...slotHandlers,
  ...shopHandlers,
  ...reportHandlers,
  ...customerHandlers,
  ...timeHandlers,
  ...holdHandlers,
  ...unmarkedHandlers,
  ...waitingListHandlers,
  ...calendarHandlers,
  ...customerRecordHandlers,
  ...mergeHandlers,
  ...feedHandlers,
  ...deskTimeHandlers,
  ...deskVisitHandlers,
  ...seriesHandlers,
  ...regularHandlers,
  ...faceHandlers,
  ...mailHandlers,
  ...readinessHandlers,
  status: handleStatusRequest,
};

/** Services, working hours, appointments and customers. Several instances share one database. */
export const bookingService = (replaced: Partial<BookingHandlers> = {}) =>
  implement(BookingWithTransferApi, {
    env: bookingVariables,
    database: { migrations },
    limits: { bodyBytesMax: limits.bodyBytesMax },
    uses: { authen: AuthenApi },
    upstreams: { authen: { idempotent: ['POST /barbershop.authen.v1.Authen/Check'] } },
    publishes: [AppointmentChanged, AppointmentErased],
    sagas: bookingSagas,
    start,
    stop: (state) => state.close(),
    authenticate,
    authorize,
    middleware: [noteUntrustedProxy, aroundWrites],
    errorBody(error) {
      const problems = error.fields?.slice(0, 5).map((each) => `${each.field || 'body'}: ${each.message}`);
      return problems ? { detail: `${problems.join('; ')}.` } : detailErrorBody(error);
    },
    handlers: {
      ...handlers,
      ...transferHandlers,
      ...textHandlers,
      ...privateCalendarHandlers,
      ...replaced,
    },
    allow: { actions: ['gateway'] },
    actions: (context) => withTransactionPhaseLogging(bookingUserDeletionActions(context), context.log),
    jobs: jobHandlers,
    consumers: {
      // Erases a user who was deleted with `DELETE /authen/users/delete/<id>`, which publishes an event
      // instead of running a cross-service transaction.
      'erase-user': {
        on: UserDeleted,
        handle: ({ payload }, context) => eraseUser(context.tx, payload.userId, context),
      },
      'link-guest-bookings': {
        on: EmailVerified,
        async effect({ payload: { userId } }, context) {
          const { authen, guard, state } = context;
          if ((await state.check(userId))?.userType !== 'customer') return;
          const [contact] = await authen.contacts({ ids: [userId] });
          if (contact !== undefined)
            await guard.write([userLockKey(userId)], (tx) => storeAccount(tx, contact, context));
        },
      },
    },
    http(app, context) {
      addAppointmentExportRoutes(app, context);
      for (const path of ['', ...linkPreviewPaths]) {
        app.get(pagePrefix + path, async (_, reply) => {
          const html = await pageWithLinkPreview(context);
          return reply.headers(pageHeaders).send(html);
        });
      }
    },
  });

export const booking = bookingService();
