import { randomUUID } from 'node:crypto';
import { implement } from 'holdfast';
import type { AuthenticationRequest, Middleware, MiddlewareContext } from 'holdfast/api';
import type { ServiceContext } from 'holdfast/service';
import { AuthenApi } from '../contracts/authen.ts';
import { BookingWithTransferApi } from '../contracts/transfer.ts';
import { withTransactionPhaseLogging } from '../deletion/logged.ts';
import { userLockKey } from '../deletion/wire.ts';
import { AppointmentChanged, AppointmentErased, EmailVerified, UserDeleted } from '../events.ts';
import { handleStatusRequest, permissionDeniedError } from '../responses.ts';
import {
  type AuthenticatedCaller,
  isOfManagedAccount,
  isOwner,
  isStaff,
  isUnauthenticatedError,
  openIdentityVerifier,
} from '../tokens.ts';
import { RollingUpgradeGate } from '../upgrade/gate.ts';
import { createGrpcUserLookup } from '../user-lookup.ts';
import {
  type BookingContext,
  type BookingHandlers,
  type BookingState,
  bookingVariables,
  calendarTopic,
} from './context.ts';
import { storeAccount } from './customers/customers.ts';
import { customerHandlers } from './customers/handlers.ts';
import { regularHandlers } from './customers/regulars.ts';
import { waitingListHandlers } from './customers/waiting-list.ts';
import { bookingUserDeletionActions, eraseUser, isUserErased } from './deletion.ts';
import { calendarHandlers } from './desk/calendar.ts';
import { customerRecordHandlers } from './desk/customer-records.ts';
import { feedHandlers } from './desk/feeds.ts';
import { seriesHandlers } from './desk/series.ts';
import { deskVisitHandlers } from './desk/visits.ts';
import { addAppointmentExportRoutes } from './export.ts';
import { jobHandlers } from './job-handlers.ts';
import { limits } from './limits.ts';
import { mailHandlers } from './mails/handlers.ts';
import { bookingSagas } from './sagas.ts';
import { type BookingTables, migrations } from './schema.ts';
import { faceHandlers } from './shop/face.ts';
import { shopHandlers } from './shop/handlers.ts';
import { reportHandlers } from './shop/reports.ts';
import { slotHandlers } from './slots.ts';
import { transferHandlers } from './transfer/handlers.ts';
import { importInProgress } from './transfer/write-pause.ts';

async function start(
  context: ServiceContext<BookingTables> & Pick<BookingContext, 'guard'>,
): Promise<BookingState> {
  const { database, guard, discovery } = context;
  await database
    .insertInto('shop_identity')
    .values({ id: 1, uid: randomUUID() })
    .onConflict((conflict) => conflict.doNothing())
    .execute();

  const check = createGrpcUserLookup(context);
  const identities = openIdentityVerifier<AuthenticatedCaller>(context, {
    claimed: check,
    async holder(token, isDirect) {
      await guard.wait([userLockKey(token.id)]);
      if (await isUserErased(database, token.id)) return undefined;
      return isDirect || isOfManagedAccount(token) ? check(token.id) : token;
    },
  });
  return { check, identities, gate: new RollingUpgradeGate(discovery), lastMode: undefined };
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

const isOwnerOrThatBarber = (
  user: AuthenticatedCaller,
  { id }: Readonly<Record<string, string | undefined>>,
): boolean => isOwner(user) || (isStaff(user) && id === `${user.id}`);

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

const authorize = {
  setHours: (user: AuthenticatedCaller) => user.userType === 'employee',
  book: (user: AuthenticatedCaller) => user.userType === 'customer',
  calendar: isStaff,
  changes: isStaff,
  enter: isStaff,
  move: isStaff,
  mark: isStaff,
  amend: isStaff,
  deskTimes: isStaff,
  seriesDates: isStaff,
  bookSeries: isStaff,
  cancelSeries: isStaff,
  blocks: isStaff,
  addBlock: isStaff,
  removeBlock: isStaff,
  customers: isStaff,
  customer: isStaff,
  saveCustomer: isStaff,
  report: isStaff,
  exportReport: isStaff,
  barberMails: isOwnerOrThatBarber,
  setBarberMails: isOwnerOrThatBarber,
  saveHours: isOwnerOrThatBarber,
  feedAddress: isOwnerOrThatBarber,
  renewFeed: isOwnerOrThatBarber,
  revokeFeed: isOwnerOrThatBarber,
  saveSettings: isOwner,
  saveFace: isOwner,
  saveLogo: isOwner,
  removeLogo: isOwner,
  orderServices: isOwner,
  saveService: isOwner,
  removeService: isOwner,
  depart: isOwner,
  testMail: isOwner,
  exportVisits: isOwner,
  eraseGuest: isOwner,
  blockCustomer: isOwner,
  unblockCustomer: isOwner,
  undeliveredMails: isOwner,
  resendMail: isOwner,
  dismissMail: isOwner,
  previewImport: isOwner,
  runImport: isOwner,
  exportCustomers: isOwner,
  exportAppointments: isOwner,
  exportCustomer: isOwner,
  formerBarbers: isOwner,
  forgetFormerBarber: isOwner,
};

const handlers: BookingHandlers = {
  ...slotHandlers,
  ...shopHandlers,
  ...reportHandlers,
  ...customerHandlers,
  ...waitingListHandlers,
  ...calendarHandlers,
  ...customerRecordHandlers,
  ...feedHandlers,
  ...deskVisitHandlers,
  ...seriesHandlers,
  ...regularHandlers,
  ...faceHandlers,
  ...mailHandlers,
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
    stop({ identities, gate }) {
      identities.close();
      gate.close();
    },
    authenticate,
    authorize,
    middleware: [aroundWrites],
    errorBody({ message, fields }) {
      const problems = fields?.slice(0, 5).map((each) => `${each.field || 'body'}: ${each.message}`);
      return { detail: problems ? `${problems.join('; ')}.` : message };
    },
    handlers: { ...handlers, ...transferHandlers, ...replaced },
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
        async effect({ payload: { userId } }, { authen, guard, state }) {
          if ((await state.check(userId))?.userType !== 'customer') return;
          const [contact] = await authen.contacts({ ids: [userId] });
          if (contact !== undefined)
            await guard.write([userLockKey(userId)], (tx) => storeAccount(tx, contact));
        },
      },
    },
    http: addAppointmentExportRoutes,
  });

export const booking = bookingService();
