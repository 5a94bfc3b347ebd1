import type { SignInResponse } from '../demo/guest.ts';
import { sendJsonRequest } from '../demo/request.ts';

/** A signed-in user who sends requests through the gateway. */
export interface LoadTestUser {
  readonly id: number;
  readonly name: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The base URLs of the authen and chat services. */
export interface ServiceUrls {
  readonly authen: string;
  readonly chat: string;
}

/** Returns the services' URLs behind a gateway. */
export const urlsBehindGateway = (gateway: string): ServiceUrls => ({
  authen: `${gateway}/authen`,
  chat: `${gateway}/chat`,
});

/** Creates temporary accounts and chats for a load test. */
export class LoadTestUserFactory {
  readonly #authen: string;
  readonly #chat: string;

  constructor({ authen, chat }: ServiceUrls) {
    this.#authen = authen;
    this.#chat = chat;
  }

  async join(username: string, type: 'customer' | 'employee'): Promise<LoadTestUser> {
    const account = { username, password: `the word of ${username}` };
    const names = { first_name: 'Drill', last_name: type, user_type: type };
    await sendJsonRequest(this.#authen, 'POST', '/authen/signup', { ...account, ...names });
    const user = await sendJsonRequest<SignInResponse>(this.#authen, 'POST', '/authen/signin', account);
    return { id: user.user_id, name: username, headers: { authorization: `Bearer ${user.token}` } };
  }

  /** Starts a chat between the two users and resolves to its WebSocket URL. */
  async startChat({ headers }: LoadTestUser, employee: LoadTestUser): Promise<string> {
    const path = `/chats/start?employee_id=${employee.id}`;
    return (await sendJsonRequest<{ connect_url: string }>(this.#chat, 'POST', path, undefined, headers))
      .connect_url;
  }

  async rate({ headers }: LoadTestUser, employee: LoadTestUser, rating: number): Promise<void> {
    const path = `/users/patch/rating?user_id=${employee.id}&new_rating=${rating}`;
    await sendJsonRequest(this.#authen, 'PATCH', path, undefined, headers);
  }

  async ratingOf({ id }: LoadTestUser): Promise<number> {
    const path = `/users/list/employee?after=${id - 1}`;
    const listed = await sendJsonRequest<{ id: number; rating: string }[]>(this.#authen, 'GET', path);
    return Number(listed.find((each) => each.id === id)?.rating);
  }

  /** Lists a user's chats, which makes the chat service use its user cache. */
  async viewChats({ headers }: LoadTestUser): Promise<void> {
    await sendJsonRequest(this.#chat, 'GET', '/chats/overview', undefined, headers);
  }

  /** Deletes a user, and with it the user's chats. */
  async leave({ id, headers }: LoadTestUser): Promise<void> {
    const chats = await sendJsonRequest<{ id: number }[]>(
      this.#chat,
      'GET',
      '/chats/list/my',
      undefined,
      headers,
    );
    for (const chat of chats)
      await sendJsonRequest(this.#chat, 'DELETE', `/chats/delete/${chat.id}`, undefined, headers);
    await sendJsonRequest(this.#authen, 'DELETE', `/users/delete/${id}`, undefined, headers);
  }
}
