import { HoldfastError } from 'holdfast/std';
import { limits } from './limits.ts';
import { retryTransient } from './persist.ts';
import { sendJsonRequest } from './request.ts';

export interface DemoUser {
  readonly username: string;
  readonly password: string;
  readonly first_name: string;
  readonly last_name: string;
  readonly user_type: 'customer' | 'employee';
}

export type SignInResponse = { readonly user_id: number; readonly token: string };

/**
 * A client that uses the barbershop through its gateway, as the web front end does. It retries transient
 * failures, and skips operations that have already taken effect.
 */
export class DemoClient {
  readonly id: number;
  readonly #gateway: string;
  readonly #headers: Readonly<Record<string, string>>;

  /**
   * Signs up, or signs in if the account exists. Rejects with `already_exists` if the name is taken with
   * another password. `gateway` is the base URL, such as `http://127.0.0.1:8000`.
   */
  static async signUp(gateway: string, person: DemoUser): Promise<DemoClient> {
    await unlessRefused(() => sendJsonRequest(gateway, 'POST', '/authen/authen/signup', person));
    const guest = await DemoClient.signIn(gateway, person);
    if (guest !== undefined) return guest;
    throw new HoldfastError('already_exists', `There is another ${person.username} already.`);
  }

  /** Returns undefined if no user has this name and password. */
  static async signIn(
    gateway: string,
    { username, password }: Pick<DemoUser, 'username' | 'password'>,
  ): Promise<DemoClient | undefined> {
    const known = { username, password };
    const user = await unlessRefused(() =>
      sendJsonRequest<SignInResponse>(gateway, 'POST', '/authen/authen/signin', known),
    );
    return user && new DemoClient(gateway, user);
  }

  private constructor(gateway: string, { user_id, token }: SignInResponse) {
    this.#gateway = gateway;
    this.id = user_id;
    this.#headers = { authorization: `Bearer ${token}` };
  }

  /** Resolves with the response body. An error response rejects with a `HoldfastError`. */
  send(method: string, path: string, body?: object): Promise<unknown> {
    return retryTransient(() => this.#sendOnce(method, path, body));
  }

  /**
   * Resolves to an existing appointment between the two users, or else books that day's free slot with this
   * index.
   */
  book(barber: DemoClient, date: string, index: number): Promise<Appointment | undefined> {
    return retryTransient(async () => {
      const own = await this.#sendOnce<Appointment[]>('GET', '/booking/appointments');
      const known = own.find(({ employee_id }) => employee_id === barber.id);
      if (known !== undefined) return known;
      const slots = `/booking/slots?employee_id=${barber.id}&date=${date}`;
      const starts_at = (await this.#sendOnce<{ starts_at: string }[]>('GET', slots))[index]?.starts_at;
      if (starts_at === undefined) return undefined;
      return this.#sendOnce<Appointment>('POST', '/booking/appointments', {
        employee_id: barber.id,
        starts_at,
      });
    });
  }

  /** Confirms the appointment unless it has left the state `requested`. */
  confirm(id: number | undefined): Promise<void> {
    return retryTransient(async () => {
      const own = await this.#sendOnce<Appointment[]>('GET', '/booking/appointments');
      if (own.some((each) => each.id === id && each.state === 'requested'))
        await this.#sendOnce('POST', `/booking/appointments/${id}/confirm`);
    });
  }

  /** Resolves to the URL of the two users' first chat, starting one if necessary. */
  talkTo(barber: DemoClient): Promise<string> {
    // A retry looks the chat up first, because it may have been created despite an error.
    return retryTransient(async () => {
      const chats = await this.#sendOnce<Chat[]>('GET', '/chat/chats/list/my');
      const chat = chats.find(({ employee_id }) => employee_id === barber.id);
      if (chat !== undefined) return `${this.#gateway.replace('http', 'ws')}/chat/chat/${chat.identifier}`;
      const begun = await this.#sendOnce('POST', `/chat/chats/start?employee_id=${barber.id}`);
      return (begun as { connect_url: string }).connect_url;
    });
  }

  /** Resolves when all messages are stored, in order. Those already in this chat are not sent again. */
  say(chat: string, ...texts: string[]): Promise<void> {
    return retryTransient(() => this.#say(chat, texts));
  }

  #sendOnce<Body>(method: string, path: string, body?: object): Promise<Body> {
    return sendJsonRequest(this.#gateway, method, path, body, this.#headers);
  }

  async #say(chat: string, texts: readonly string[]): Promise<void> {
    const socket = new WebSocket(chat, { headers: this.#headers });
    const done = Promise.withResolvers<void>();
    const fail = (why: string) => done.reject(new HoldfastError('unavailable', why));
    const late = setTimeout(() => fail('A chat did not take its messages in time.'), limits.requestMs);
    // Chat deduplicates messages by id, and echoes each to its author whether it is new or not.
    const idOf = (text: string) => text.slice(0, limits.messageIdLength);
    const left = new Set(texts.map(idOf));
    socket.onmessage = ({ data }) => {
      const { seq, user_id, id } = JSON.parse(String(data));
      if (seq !== undefined && user_id === this.id) left.delete(id);
      if (left.size === 0) done.resolve();
    };
    socket.onclose = () => fail('A chat was closed.');
    socket.onopen = () => {
      for (const message of texts)
        socket.send(JSON.stringify({ type: 'chat_message', message, id: idOf(message) }));
    };
    try {
      await done.promise;
    } finally {
      clearTimeout(late);
      socket.close();
    }
  }
}

interface Appointment {
  readonly id: number;
  readonly employee_id: number;
  readonly state: string;
}

interface Chat {
  readonly identifier: string;
  readonly employee_id: number;
}

/** Returns undefined if the response has status 400. */
async function unlessRefused<Body>(request: () => Promise<Body>): Promise<Body | undefined> {
  try {
    return await retryTransient(request);
  } catch (error) {
    if (error instanceof HoldfastError && error.code === 'invalid_argument') return undefined;
    throw error;
  }
}
