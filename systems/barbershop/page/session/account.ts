import { ApiError, InvalidInput } from 'holdfast/client';
import { codedProblem } from '../../contracts/problems.ts';
import { Email } from '../../contracts/schemas.ts';
import { navigate } from '../foundation/address.ts';
import { chosenLanguage, currentLanguage, t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { ObservableStore, readLocalStorage } from '../foundation/store.ts';
import { anonymousAuthenApi, authenApi, withBearerToken } from './clients.ts';
import { requestDeletion } from './deletion.ts';
import { clearUnsentMessages } from './outbox.ts';
import { dropSession, sessionStore, storeSession } from './session.ts';

/** Operations on the signed-in user's own account. */

/** `login` is a username or an address. The session keeps the username, because an address can change. */
export async function signIn(login: string, password: string, remembers = true): Promise<void> {
  const issued = await anonymousAuthenApi.signIn({ username: login, password });
  const { username } = await anonymousAuthenApi.account(undefined, withBearerToken(issued.token));
  await beginSession({ ...issued, username }, remembers);
}

interface IssuedSession {
  readonly user_id: number;
  readonly token: string;
  readonly username: string;
}

/** Set after a sign-out that did not reach the shop, and so has left the cookie valid. */
const signedOutKey = 'barbershop.signed-out';

async function storeIssued(
  { user_id: userId, token, username }: IssuedSession,
  isRemembered: boolean,
): Promise<void> {
  const person = await anonymousAuthenApi.check({ user_id: `${userId}` }, withBearerToken(token));
  const { first_name: firstName, last_name: lastName, user_type: userType } = person;
  storeSession({ userId, token, isRemembered, username, firstName, lastName, userType });
}

/** Signs in by the cookie, which scripts cannot see. It outlasts local storage, which Safari clears. */
export async function restoreSession(): Promise<void> {
  if (sessionStore.value !== undefined || readLocalStorage(signedOutKey)) return;
  try {
    await storeIssued(await anonymousAuthenApi.resumeSession(), true);
  } catch {
    // The visitor stays a guest.
  }
}

export async function beginSession(issued: IssuedSession, remembers = true): Promise<void> {
  const { token } = issued;
  // A link works only once, so a failure here must not cost the session that it has begun.
  const remember = (): Promise<boolean> =>
    anonymousAuthenApi.rememberDevice(undefined, withBearerToken(token)).then(
      () => true,
      () => false,
    );
  const isRemembered = remembers && (await remember());
  if (isRemembered) localStorage.removeItem(signedOutKey);
  await storeIssued(issued, isRemembered);

  const language = chosenLanguage.value;
  if (language !== undefined) void authenApi.setLanguage({ language }).catch(() => {});
}

export type SignUpFormValues = Parameters<typeof anonymousAuthenApi.signUp>[0] & {
  readonly username: string;
  readonly password: string;
};

export async function signUp({
  email,
  ...registration
}: SignUpFormValues & { email?: string }): Promise<void> {
  checkEmail(email);
  await anonymousAuthenApi.signUp(registration).catch(asFieldProblems);
  await signIn(registration.username, registration.password);
  await offerEmail(email);
}

/** Marks a form's mistyped address. Call it before the account is created, which ends the form. */
export function checkEmail(email: string | undefined): void {
  if (!email || Email.safeParse(email).success) return;

  const { message, details } = codedProblem('bad_email');
  throw new InvalidInput(message, [{ field: 'email', message, details }]);
}

/** The address of a new account to which no link could be sent, and why. */
interface UnsentEmail {
  readonly userId: number | undefined;
  readonly email: string;
  readonly problem: string;
}

export const unsentEmail = new ObservableStore<UnsentEmail | undefined>(undefined);

/** The new account to whose address a link was sent from this page. */
export const userWithSentLink = new ObservableStore<number | undefined>(undefined);

/** The new account exists whether or not this succeeds. After a failure, its page keeps the address. */
export async function offerEmail(email: string | undefined): Promise<void> {
  if (!email) return;
  try {
    await authenApi.setEmail({ email, language: currentLanguage() });
    userWithSentLink.set(sessionStore.value?.userId);
  } catch (error) {
    unsentEmail.set({
      userId: sessionStore.value?.userId,
      email,
      problem: userFacingErrorMessageOf(error),
    });
    navigate('/account');
  }
}

/** Rethrows the refusal of an account form so that the form marks its fields. */
export function asFieldProblems(error: unknown): never {
  if (!(error instanceof ApiError)) throw error;
  const { reason, message, data, publicDetails: details } = error;
  if (reason === 'taken') throw new InvalidInput(message, [{ field: 'username', message, details }]);
  throw reason === 'invalid' ? new InvalidInput(message, data as InvalidInput['fields']) : error;
}

/** Signs out on all devices. */
export async function signOut(): Promise<void> {
  clearUnsentMessages();
  try {
    await authenApi.signOut();
    dropSession();
  } catch {
    localStorage.setItem(signedOutKey, 'true');
    dropSession(t('You are signed out here. Other devices could not be notified: sign out there as well.'));
  }
}

/** Changes the password, which ends all sessions, and signs in again. */
export async function changePassword(from: string, to: string): Promise<void> {
  // The username is read first, because another tab may notice that the session has ended and clear it.
  const { username, isRemembered = false } = sessionStore.value ?? {};
  await authenApi.changePassword({ password: from, new_password: to }).catch((error: unknown) => {
    if (!(error instanceof ApiError) || error.reason !== 'wrong') return asFieldProblems(error);

    const message = t('This is not your current password.');
    throw new InvalidInput(message, [{ field: 'password', message }]);
  });
  if (username === undefined) return;

  // The password has changed, whatever becomes of this.
  await signIn(username, to, isRemembered).catch(() =>
    dropSession(t('Your password is changed. Sign in with the new one.')),
  );
}

export async function deleteAccount(): Promise<void> {
  await requestDeletion({ id: sessionStore.value?.userId ?? 0 });
  clearUnsentMessages();
  dropSession(t('Your account is deleted, and your conversations with it.'));
}
