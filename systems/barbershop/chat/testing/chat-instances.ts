import type { Discovery } from 'holdfast/calls';
import { newSqlite, type TestPlace } from 'holdfast/database/testing';
import { nodeHost } from 'holdfast/host/node';
import { type RunningService, startService } from 'holdfast/service';
import { freePort } from 'holdfast/service/testing';
import { createLogger } from '../../../../src/foundation/telemetry/index.ts';
import { AuthenInstances, clusterKey, type SignedInTestUser } from '../../authen/testing/instances.ts';
import { RecordingChatClient } from '../../load/chatter.ts';
import { readChatEnvironment } from '../environment.ts';
import { chatService } from '../service.ts';

export interface ChatResponse {
  readonly status: number;
  readonly body: unknown;
}

interface Parts {
  readonly authen: AuthenInstances;
  readonly services: readonly RunningService[];
  readonly startAll: () => Promise<readonly RunningService[]>;
  readonly logged: string[];
  readonly place: TestPlace;
}

/** Two linked chat instances on one database, together with authen. */
export class ChatInstances {
  readonly authen: AuthenInstances;
  readonly logged: string[];
  readonly #place: TestPlace;
  readonly #startAll: Parts['startAll'];
  services: readonly RunningService[];
  readonly #chatters: RecordingChatClient[] = [];
  #next = 0;

  static async start(
    place: TestPlace,
    env: Readonly<Record<string, string>> = {},
    authenPlace?: TestPlace,
    discovery?: Discovery,
  ): Promise<ChatInstances> {
    const addresses = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const authen = await AuthenInstances.start(authenPlace ?? (await newSqlite()), { count: 1, env });
    const logged: string[] = [];
    const log = createLogger({
      format: 'text',
      level: 'debug',
      service: 'chat',
      write: (line) => logged.push(line),
    });
    const start = (address: string) => {
      const variables = {
        HOLDFAST_REGISTRY: 'none',
        CLUSTER_KEY: clusterKey,
        PORT: address.split(':')[1],
        CHAT_ADDRESS: address,
        CHAT_ADDRESSES: addresses.join(),
        AUTHEN_ADDRESS: `127.0.0.1:${authen.services[0]?.port}`,
        ...place.env,
        ...env,
      };
      const host = nodeHost({ faultsAllowed: false });
      return startService(chatService(readChatEnvironment(variables)), {
        host,
        env: variables,
        log,
        discovery,
      });
    };
    const startAll = () => Promise.all(addresses.map(start));
    return new ChatInstances({ authen, startAll, services: await startAll(), logged, place });
  }

  private constructor({ authen, startAll, services, logged, place }: Parts) {
    this.authen = authen;
    this.#startAll = startAll;
    this.services = services;
    this.logged = logged;
    this.#place = place;
  }

  /** Stops all chat instances while `meanwhile` runs. */
  async withoutServices(meanwhile: () => Promise<unknown>): Promise<void> {
    // Wait until their ports are free again.
    await this.#stopAll(5_000);
    await meanwhile();
    this.services = await this.#startAll();
  }

  /** Sends a request to the instances round-robin. */
  async ask(
    method: string,
    path: string,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<ChatResponse> {
    const service = this.services[this.#next++ % this.services.length] as RunningService;
    const answer = await fetch(service.address + path, { method, headers });
    const text = await answer.text();
    return { status: answer.status, body: text === '' ? undefined : JSON.parse(text) };
  }

  /** Starts a chat between two users and returns its id and identifier. */
  async startChat(customer: SignedInTestUser, employee: SignedInTestUser) {
    const { status, body } = await this.ask(
      'POST',
      `/chats/start?employee_id=${employee.id}`,
      customer.headers,
    );
    if (status !== 201) throw new Error(`No chat: ${JSON.stringify(body)}`);
    const identifier = (body as { connect_url: string }).connect_url.slice(-8);
    const { body: chats } = await this.ask('GET', '/chats/list/my', customer.headers);
    const found = (chats as { id: number; identifier: string }[]).find(
      (chat) => chat.identifier === identifier,
    );
    return { id: found?.id ?? 0, identifier };
  }

  /** Opens a WebSocket to one of the instances. It is closed when the test ends. */
  connect(
    instance: 0 | 1,
    target: string,
    headers: Readonly<Record<string, string>> = {},
  ): RecordingChatClient {
    const chatter = new RecordingChatClient(
      `ws://127.0.0.1:${this.services[instance]?.port}/chat/${target}`,
      headers,
    );
    this.#chatters.push(chatter);
    return chatter;
  }

  async stop(): Promise<void> {
    for (const { socket } of this.#chatters) socket.terminate();
    await this.#stopAll(100);
    await Promise.all([this.authen.stop(), this.#place.remove()]);
  }

  async #stopAll(withinMs: number): Promise<void> {
    await Promise.all(this.services.map((service) => service.drain(withinMs)));
  }
}
