import { InvalidInput } from 'holdfast/client';
import { forgetMessages } from '../chats/outbox.ts';
import { authen, bearer, gateway, guest } from './clients.ts';
import { dropSession, keepSession, session } from './session.ts';

/** Operations on the signed-in user's own account. */

export async function signIn(username: string, password: string): Promise<void> {
  const { user_id: userId, token } = await guest.signIn({ username, password });
  const person = await guest.check({ user_id: `${userId}` }, bearer(token));
  const { first_name: firstName, last_name: lastName, user_type: userType } = person;
  keepSession({ userId, token, username, firstName, lastName, userType });
}

export type Registration = Parameters<typeof guest.signUp>[0];

export async function signUp(registration: Registration): Promise<void> {
  const { error } = await guest.signUp.result(registration);
  if (error) throw new InvalidInput(error.message, [{ field: 'username', message: error.message }]);
  await signIn(registration.username, registration.password);
}

/** Signs out on all devices. */
export async function signOut(): Promise<void> {
  forgetMessages();
  try {
    await authen.signOut();
    dropSession();
  } catch {
    dropSession('You are signed out here. Other devices could not be notified: sign out there as well.');
  }
}

/** Changes the password, which ends all sessions, and signs in again. */
export async function changePassword(from: string, to: string): Promise<void> {
  // The username is read first, because another tab may notice that the session has ended and clear it.
  const username = session.value?.username;
  await authen.changePassword({ password: from, new_password: to });
  if (username !== undefined) await signIn(username, to);
}

export async function deleteAccount(): Promise<void> {
  await gateway.deleteAccount({ id: session.value?.userId ?? 0 });
  forgetMessages();
  dropSession('Your account is deleted, and your conversations with it.');
}
