import { once } from 'node:events';
import { expect } from 'vitest';
import { WebSocket } from 'ws';

export const longPollOptions = { interval: 500 };

// biome-ignore lint/suspicious/noExplicitAny: tests compare whole bodies
type Body = any;

interface User {
  readonly id: number;
  readonly headers: Record<string, string>;
}

/** A user of the four example systems, through their gateway. */
export class ExampleSystemsClient {
  readonly #gateway: string;

  constructor(gateway: string) {
    this.#gateway = gateway;
  }

  async ask(
    method: string,
    path: string,
    body?: object,
    by?: User,
  ): Promise<{ status: number; body: Body }> {
    const response = await fetch(`http://${this.#gateway}${path}`, {
      ...{ method, headers: by?.headers ?? {}, body: JSON.stringify(body) ?? null },
      signal: AbortSignal.timeout(30_000),
    });
    const text = await response.text();
    const isJson = response.headers.get('content-type')?.includes('json') && text !== '';
    return { status: response.status, body: isJson ? JSON.parse(text) : text };
  }

  async join(username: string, type = 'customer'): Promise<User> {
    const names = { first_name: username, last_name: 'Doe', user_type: type };
    await this.must('POST', '/authen/authen/signup', { ...account(username), ...names });
    return this.signIn(username);
  }

  /** Sets up a managed shop, whose owner then invites the barber. */
  async #joinManagedShop(username: string, setupLink: string): Promise<User> {
    const owner = await this.#joinByLink('olga', setupLink);
    const invitation = await this.must('POST', '/authen/invitations', {}, owner);
    return this.#joinByLink(username, invitation.url);
  }

  async #joinByLink(username: string, link: string): Promise<User> {
    const token = new URL(link).hash.slice(1);
    const names = { first_name: username, last_name: 'Doe' };
    await this.must('POST', '/authen/links/join', { ...account(username), ...names, token });
    return this.signIn(username);
  }

  /**
   * Creates data in every system: signs up, chats, books, deletes an account, stores a key and buys a toy. A
   * managed shop needs `getSetupLink`, because its barbers cannot sign up.
   */
  async leaveTraces(getSetupLink?: () => Promise<string>): Promise<void> {
    await this.#untilServing();
    const anna = await this.join('anna');
    const carl = await this.join('carl');
    const ben =
      getSetupLink === undefined
        ? await this.join('ben', 'employee')
        : await this.#joinManagedShop('ben', await getSetupLink());
    await this.must('POST', `/chat/chats/start?employee_id=${ben.id}`, undefined, carl);
    const started = await this.must('POST', `/chat/chats/start?employee_id=${ben.id}`, undefined, anna);
    await this.#talk(started.connect_url, [anna, ben]);
    const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'].map((day) => [
      day,
      [['00:00', '24:00']],
    ]);
    const hours = { time_zone: 'UTC', slot_minutes: 60, price: 15, week: Object.fromEntries(days) };
    await this.must('PUT', '/booking/hours', hours, ben);
    const startsAt = `${new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10)}T10:00:00.000Z`;
    await this.must('POST', '/booking/appointments', { employee_id: ben.id, starts_at: startsAt }, anna);
    await this.must('DELETE', `/accounts/${carl.id}`, undefined, carl);
    await this.must('PUT', '/kvs-service/kvs/greeting', { value: 'hello', copies: 3 });
    await this.must('POST', '/toystore/orders', { name: 'Tux', quantity: 1 });
    await this.must('GET', '/echo-b/call-echo?msg=hi');
    expect(await this.must('GET', '/barbershop/')).toContain('<script');
  }

  async findTraces(): Promise<void> {
    await this.#untilServing();
    const ben = await this.signIn('ben');
    const get = (path: string) => this.must('GET', path, undefined, ben);
    await expect.poll(() => get('/chat/chats/list/my'), longPollOptions).toHaveLength(1);
    const [chat] = await get('/chat/chats/list/my');
    expect(await get(`/chat/chats/messages?id=${chat.id}`)).toContainEqual(
      expect.objectContaining({ text: 'A trim, please' }),
    );
    expect(await get('/booking/appointments')).toHaveLength(1);
    expect((await this.ask('POST', '/authen/authen/signin', account('carl'))).status).toBeOneOf([
      400, 401, 404,
    ]);
    await expect
      .poll(() => get('/kvs-service/kvs/greeting'), longPollOptions)
      .toMatchObject({ value: 'hello' });
    await expect
      .poll(async () => JSON.stringify(await get('/toystore/orders/0')), longPollOptions)
      .toContain('Tux');
  }

  /** The first user sends a chat message, and the last user receives it. */
  async #talk(url: string, users: readonly User[]): Promise<void> {
    const sockets = users.map(({ headers }) => new WebSocket(url, { headers }));
    let heard = '';
    sockets.at(-1)?.on('message', (data) => {
      heard += data;
    });
    await Promise.all(sockets.map((socket) => once(socket, 'open')));
    // Chat opens a socket before it admits the user, who gets only the messages from then on.
    await expect.poll(() => heard, longPollOptions).toContain('has joined the conversation');
    sockets[0]?.send(JSON.stringify({ type: 'chat_message', message: 'A trim, please' }));
    await expect.poll(() => heard, longPollOptions).toContain('A trim, please');
    for (const socket of sockets) socket.close();
  }

  async #untilServing(): Promise<void> {
    for (const service of ['authen', 'chat', 'kvs-service', 'toystore', 'echo-a', 'echo-b']) {
      await expect.poll(() => this.must('GET', `/${service}/health`), longPollOptions).toBeDefined();
    }
    await expect.poll(() => this.must('GET', '/booking/utilities/status'), longPollOptions).toBeDefined();
  }

  async signIn(username: string): Promise<User> {
    const { user_id: id, token } = await this.must('POST', '/authen/authen/signin', account(username));
    return { id, headers: { authorization: `Bearer ${token}` } };
  }

  async must(...request: Parameters<ExampleSystemsClient['ask']>): Promise<Body> {
    const { status, body } = await this.ask(...request);
    expect(status, `${request[0]} ${request[1]}: ${JSON.stringify(body)}`).toBeLessThan(300);
    return body;
  }
}

const account = (username: string) => ({ username, password: `the word of ${username}` });
