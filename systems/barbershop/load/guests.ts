import { HoldfastError } from 'holdfast/std';

/** A signed-in user who sends requests through the gateway. */
export interface Guest {
  readonly id: number;
  readonly name: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** Base addresses of the two services. */
export interface Places {
  readonly authen: string;
  readonly chat: string;
}

/** Returns the services' URLs behind a gateway. */
export const behind = (gateway: string): Places => ({
  authen: `${gateway}/authen`,
  chat: `${gateway}/chat`,
});

type Fields = Readonly<Record<string, unknown>>;

/** Temporary accounts and chats. */
export class Guests {
  readonly #places: Places;

  constructor(places: Places) {
    this.#places = places;
  }

  async join(username: string, type: 'customer' | 'employee'): Promise<Guest> {
    const account = { username, password: `the word of ${username}` };
    const names = { first_name: 'Drill', last_name: type, user_type: type };
    await this.#request('POST', 'authen', '/authen/signup', {}, { ...account, ...names });
    const { user_id: id, token } = await this.#request('POST', 'authen', '/authen/signin', {}, account);
    return { id: Number(id), name: username, headers: { authorization: `Bearer ${token}` } };
  }

  /** Starts a chat between the two users and resolves to its WebSocket URL. */
  async startChat(customer: Guest, employee: Guest): Promise<string> {
    const path = `/chats/start?employee_id=${employee.id}`;
    return String((await this.#request('POST', 'chat', path, customer.headers)).connect_url);
  }

  async rate(customer: Guest, employee: Guest, rating: number): Promise<void> {
    const path = `/users/patch/rating?user_id=${employee.id}&new_rating=${rating}`;
    await this.#request('PATCH', 'authen', path, customer.headers);
  }

  async ratingOf({ id }: Guest): Promise<number> {
    const listed = await this.#request('GET', 'authen', `/users/list/employee?after=${id - 1}`, {});
    return Number((listed as unknown as readonly Fields[]).find((each) => each.id === id)?.rating);
  }

  /** Lists a user's chats, which makes chat use its user cache. */
  async viewChats({ headers }: Guest): Promise<void> {
    await this.#request('GET', 'chat', '/chats/overview', headers);
  }

  /** Deletes a user, and with it the user's chats. */
  async leave({ id, headers }: Guest): Promise<void> {
    const chats = (await this.#request(
      'GET',
      'chat',
      '/chats/list/my',
      headers,
    )) as unknown as readonly Fields[];
    for (const chat of chats) await this.#request('DELETE', 'chat', `/chats/delete/${chat.id}`, headers);
    await this.#request('DELETE', 'authen', `/users/delete/${id}`, headers);
  }

  async #request(
    method: string,
    service: keyof Places,
    path: string,
    headers: Guest['headers'],
    body?: Fields,
  ): Promise<Fields> {
    const url = this.#places[service] + path;
    const sent = body === undefined ? {} : { body: JSON.stringify(body) };
    const response = await fetch(url, { method, headers, ...sent });
    const text = await response.text();
    if (response.ok) return text === '' ? {} : (JSON.parse(text) as Fields);
    throw new HoldfastError('unavailable', `${method} ${url} returned status ${response.status} ${text}`);
  }
}
