import type { Scope } from 'holdfast';
import type { Handlers } from 'holdfast/api';
import type { Clock } from 'holdfast/host';
import type { ShopMode } from '../../contracts/account-forms.ts';
import type { AuthenApi } from '../../contracts/authen.ts';
import type { BookingApi } from '../../contracts/booking.ts';
import type { BookingWithTransferApi } from '../../contracts/transfer.ts';
import type { MailSettings } from '../../mail/settings.ts';
import type { AuthenticatedCaller, IdentityVerifier } from '../../tokens.ts';
import type { UserLookup } from '../../user-lookup.ts';
import type { BookingTables } from '../store/schema.ts';
import type { bookingVariables } from '../variables.ts';
import type { BookingSagaClients, bookingSagas } from './sagas.ts';

export interface BookingState {
  readonly check: UserLookup;
  readonly identities: IdentityVerifier<AuthenticatedCaller>;
  /** The mode that authen last reported. Only `roster.ts` uses it, when authen reports none. */
  fallbackMode: ShopMode | undefined;
  /** The last peer that has forwarded a request to this instance without being trusted. */
  untrustedProxy: string | undefined;
  close(): Promise<void>;
}

export type BookingContext = Scope<
  { authen: typeof AuthenApi },
  BookingTables,
  typeof bookingVariables,
  typeof bookingSagas,
  BookingState
>;
export type BookingHandlers = Handlers<
  typeof BookingApi,
  BookingContext,
  BookingTables,
  AuthenticatedCaller
>;

type AllHandlers = Handlers<
  typeof BookingWithTransferApi,
  BookingContext,
  BookingTables,
  AuthenticatedCaller
>;
/** The handlers of a group of operations that `BookingApi` omits. */
export type HandlersOf<Operations> = Pick<AllHandlers, keyof Operations & keyof AllHandlers>;

/** The part of the context that a change of an appointment needs. */
export interface ChangeContext {
  readonly sagas: BookingSagaClients;
  readonly config: MailSettings;
  /** Who makes the change, if they are signed in. */
  readonly user?: AuthenticatedCaller | undefined;
  readonly host: { readonly clock: Clock };
}

export const nowMsOf = ({ host }: Pick<ChangeContext, 'host'>): number => Math.floor(host.clock.wallMs());

/** The topic that is notified when a calendar may have changed. */
export const calendarTopic = 'calendar';
