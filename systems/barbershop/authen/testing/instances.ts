import type { TestPlace } from 'holdfast/database/testing';
import { nodeHost } from 'holdfast/host/node';
import { type RunningService, startService } from 'holdfast/service';
import { createLogger } from '../../../../src/foundation/telemetry/index.ts';
import { readAuthenEnvironment } from '../environment.ts';
import { authenService } from '../service.ts';

export const clusterKey = 'test-key-test-key-test-key-test-key';

export interface AuthenResponse {
  readonly status: number;
  /** The parsed JSON body, or undefined if it is empty. */
  readonly body: unknown;
  readonly headers: Headers;
}

export interface SignedInTestUser {
  readonly id: number;
  readonly token: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** Instances of authen on one database. Requests go to them round-robin, as from a gateway. */
export class AuthenInstances {
  readonly services: readonly RunningService[];
  readonly logged: string[];
  readonly #place: TestPlace;
  #next = 0;

  static async start(
    place: TestPlace,
    { count = 2, env = {} }: { count?: number; env?: Readonly<Record<string, string>> } = {},
  ): Promise<AuthenInstances> {
    const logged: string[] = [];
    const variables = { HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: clusterKey, ...place.env, ...env };
    const start = () =>
      startService(authenService(readAuthenEnvironment(variables)), {
        host: nodeHost({ faultsAllowed: false }),
        env: variables,
        log: createLogger({
          format: 'text',
          level: 'debug',
          service: 'authen',
          write: (line) => logged.push(line),
        }),
      });
    try {
      return new AuthenInstances(await Promise.all(Array.from({ length: count }, start)), logged, place);
    } catch (error) {
      await place.remove();
      throw error;
    }
  }

  private constructor(services: readonly RunningService[], logged: string[], place: TestPlace) {
    this.services = services;
    this.logged = logged;
    this.#place = place;
  }

  async ask(
    method: string,
    path: string,
    { body, headers = {} }: { body?: unknown; headers?: Readonly<Record<string, string>> } = {},
  ): Promise<AuthenResponse> {
    const service = this.services[this.#next++ % this.services.length] as RunningService;
    const sent = body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) };
    const answer = await fetch(service.address + path, { method, headers, ...sent });
    const text = await answer.text();
    return {
      status: answer.status,
      body: text === '' ? undefined : JSON.parse(text),
      headers: answer.headers,
    };
  }

  /** Signs up a new user and signs them in. */
  async join(username: string, userType = 'customer'): Promise<SignedInTestUser> {
    const password = `secret of ${username}`;
    const body = { username, password, first_name: 'Anna', last_name: 'Dunn', user_type: userType };
    const { status, body: said } = await this.ask('POST', '/authen/signup', { body });
    if (status !== 201) throw new Error(`${username} was refused: ${JSON.stringify(said)}`);
    return this.signIn(username);
  }

  async signIn(username: string): Promise<SignedInTestUser> {
    const body = { username, password: `secret of ${username}` };
    const answer = await this.ask('POST', '/authen/signin', { body });
    if (answer.status !== 200)
      throw new Error(`${username} did not get in: ${JSON.stringify(answer.body)}`);
    const { user_id: id, token } = answer.body as { user_id: number; token: string };
    return { id, token, headers: { authorization: `Bearer ${token}` } };
  }

  async joinAsAdmin(username: string): Promise<SignedInTestUser> {
    await this.join(username);
    const headers = { 'x-holdfast-key': clusterKey };
    await this.ask('PUT', `/_holdfast/admins/${username}`, { headers });
    return this.signIn(username);
  }

  async stop(): Promise<void> {
    await Promise.all(this.services.map((service) => service.drain(100)));
    await this.#place.remove();
  }
}
