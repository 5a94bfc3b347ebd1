import { forgetMessages } from '../chats/outbox.ts';
import { request, send } from './request.ts';
import { dropSession, keepSession, type Session, session } from './session.ts';

/** What people do with their own account. */

export interface Registration {
  readonly username: string;
  readonly password: string;
  readonly first_name: string;
  readonly last_name: string;
  readonly user_type: 'customer' | 'employee';
}

interface Person {
  readonly first_name: string;
  readonly last_name: string;
  readonly user_type: Session['userType'];
}

interface SignedIn {
  readonly user_id: number;
  readonly token: string;
}

export async function signIn(username: string, password: string): Promise<void> {
  const body = { username, password };
  const answer = await send<SignedIn>('POST', '/authen/authen/signin', body, undefined);
  const { user_id: userId, token } = answer;
  const person = await send<Person>('GET', `/authen/utilities/check?user_id=${userId}`, undefined, token);
  const { first_name: firstName, last_name: lastName, user_type: userType } = person;
  keepSession({ userId, token, username, firstName, lastName, userType });
}

export async function signUp(registration: Registration): Promise<void> {
  await send('POST', '/authen/authen/signup', registration, undefined);
  await signIn(registration.username, registration.password);
}

/** Signs out on all devices. */
export async function signOut(): Promise<void> {
  forgetMessages();
  try {
    await request('POST', '/authen/authen/signout');
    dropSession();
  } catch {
    dropSession('You are signed out here. Other devices could not be notified: sign out there as well.');
  }
}

/** Ends all sessions; this one begins anew. */
export async function changePassword(from: string, to: string): Promise<void> {
  // Another tab may hear first that the session has ended, and drop it.
  const username = session.value?.username;
  await request('POST', '/authen/authen/password', { password: from, new_password: to });
  if (username !== undefined) await signIn(username, to);
}

export async function deleteAccount(): Promise<void> {
  const userId = session.value?.userId;
  await request('DELETE', `/accounts/${userId}`);
  forgetMessages();
  dropSession('Your account is deleted, and your conversations with it.');
}
