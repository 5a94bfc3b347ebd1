import { createClient } from 'holdfast/client';
import { AnalyticsApi } from '../../contracts/analytics.ts';
import { AuthenApi } from '../../contracts/authen.ts';
import { BookingApi } from '../../contracts/booking.ts';
import { ChatApi } from '../../contracts/chat.ts';
import { GatewayApi } from '../../contracts/gateway.ts';
import { translatable } from '../../languages/source.ts';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { errorCodeOf } from '../foundation/problems.ts';
import { dropSession, type Session, sessionStore, storeSession } from './session.ts';

const ended = translatable('Your session has ended. Sign in to go on where you were.');

export const withBearerToken = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });

function send(url: string, init: RequestInit): Promise<Response> {
  const signals = [AbortSignal.timeout(limits.requestMs), init.signal ?? []];
  return fetch(url, { ...init, signal: AbortSignal.any(signals.flat()) });
}

/** Sends a request as the signed-in user. */
async function sendAsUser(url: string, init: RequestInit, transport = send): Promise<Response> {
  const session = await getRefreshedSession();
  if (session === undefined) return Response.json({ detail: t(ended) }, { status: 401 });
  // The refresh has failed for now, as on a phone that has just woken up. An old token would end the session.
  if (session.endsAtMs <= Date.now())
    return Response.json({ detail: t('No connection.') }, { status: 503 });

  const { token } = session;
  const headers = { ...Object.fromEntries(new Headers(init.headers)), ...withBearerToken(token).headers };
  const response = await transport(url, { ...init, headers });
  // Another tab or device may have ended the session. The stored session is cleared, unless a new session has
  // begun meanwhile.
  if (response.status === 401 && sessionStore.value?.token === token) dropSession(t(ended));
  return response;
}

/** An anonymous client, which sends no token. */
export const anonymousAuthenApi = createClient(AuthenApi, { fetch: send });
export const authenApi = createClient(AuthenApi, { fetch: sendAsUser });
export const chatApi = createClient(ChatApi, { fetch: sendAsUser });
export const bookingApi = createClient(BookingApi, { fetch: sendAsUser });
export const anonymousBookingApi = createClient(BookingApi, { fetch: send });
/** Sends without the page's timeout, for streams and slow requests. */
export const sendPatiently = (url: string, init: RequestInit): Promise<Response> =>
  sendAsUser(url, init, fetch);
export const patientBookingApi = createClient(BookingApi, { fetch: sendPatiently });
export const patientAuthenApi = createClient(AuthenApi, { fetch: sendPatiently });
export const analyticsApi = createClient(AnalyticsApi, { fetch: sendAsUser });
export const gatewayApi = createClient(GatewayApi, { fetch: sendAsUser });

let refreshing: Promise<void> | undefined;

/** Returns the session, refreshing its token if that expires soon. */
export async function getRefreshedSession(): Promise<Session | undefined> {
  const current = sessionStore.value;
  if (current === undefined || current.endsAtMs - Date.now() > limits.tokenLeftMs) return current;
  refreshing ??= refresh(current).finally(() => {
    refreshing = undefined;
  });
  await refreshing;
  return sessionStore.value;
}

interface Renewal {
  readonly token: string;
  readonly username?: string;
}

async function refresh(current: Session): Promise<void> {
  try {
    const { token, username = current.username }: Renewal =
      (await resume(current)) ??
      (await anonymousAuthenApi.refresh(undefined, withBearerToken(current.token)));
    if (sessionStore.value?.userId === current.userId)
      storeSession({ ...sessionStore.value, token, username });
  } catch (error) {
    // The old token may still be valid for a while, during which the refresh is retried.
    if (errorCodeOf(error) === 'unauthenticated') dropSession(t(ended));
  }
}

/** Gets a token for the cookie. Returns undefined if the browser has no valid cookie of this user. */
async function resume({ isRemembered, userId }: Session): Promise<Renewal | undefined> {
  if (!isRemembered) return undefined;
  try {
    const issued = await anonymousAuthenApi.resumeSession();
    return issued.user_id === userId ? issued : undefined;
  } catch (error) {
    if (errorCodeOf(error) === 'unauthenticated' || errorCodeOf(error) === 'permission_denied')
      return undefined;
    throw error;
  }
}
