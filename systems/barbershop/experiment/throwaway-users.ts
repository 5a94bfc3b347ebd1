import { randomBytes } from 'node:crypto';
import type { ExperimentContext, ExperimentRequest } from 'holdfast/topology';
import type { Shop } from '../contracts/shop.ts';
import { DemoClient, type SignInResponse } from '../demo/guest.ts';
import { sendJsonRequest } from '../demo/request.ts';

export interface ThrowawayUser {
  readonly id: number;
  readonly credentials: { readonly username: string; readonly password: string };
  readonly headers: Readonly<Record<string, string>>;
}

/** Sends a request through the gateway, and rejects unless it succeeds. */
export async function sendToShop<Body>(
  context: ExperimentContext,
  method: string,
  path: string,
  parts: Pick<ExperimentRequest, 'headers' | 'body'> = {},
): Promise<Body> {
  const { status, body } = await context.send<Body>({
    method,
    url: context.addressOf('gateway') + path,
    ...parts,
  });
  if (status >= 400) throw new Error(`${method} ${path} got ${status} ${JSON.stringify(body)}`);
  return body as Body;
}

/** The accounts of an experiment, which last no longer than its page. */
export class ThrowawayUsers {
  readonly #context: ExperimentContext;
  readonly #requested: ThrowawayUser['credentials'][] = [];

  constructor(context: ExperimentContext) {
    this.#context = context;
  }

  async create(firstName: string, type: 'customer' | 'employee'): Promise<ThrowawayUser> {
    await this.#requireOpenShop();

    const credentials = {
      username: `throwaway-${randomBytes(4).toString('hex')}`,
      password: randomBytes(12).toString('hex'),
    };
    const body = { ...credentials, first_name: firstName, last_name: 'Throwaway', user_type: type };

    // The account may exist even if one of the two requests fails.
    this.#requested.push(credentials);
    await sendToShop(this.#context, 'POST', '/authen/authen/signup', { body });
    return this.#signIn(credentials);
  }

  /** The page is gone, and the processes that it killed may still be starting. */
  async removeAll(): Promise<void> {
    const gateway = this.#context.addressOf('gateway');
    for (const credentials of this.#requested) {
      // A user who cannot sign in has been deleted by the experiment, or was never created.
      const user = await DemoClient.signIn(gateway, credentials);
      await user?.send('DELETE', `/authen/users/delete/${user.id}`);
    }
  }

  async #signIn(credentials: ThrowawayUser['credentials']): Promise<ThrowawayUser> {
    const { user_id, token } = await sendToShop<SignInResponse>(
      this.#context,
      'POST',
      '/authen/authen/signin',
      { body: credentials },
    );
    return { id: user_id, credentials, headers: { authorization: `Bearer ${token}` } };
  }

  async #requireOpenShop(): Promise<void> {
    const { mode } = await sendJsonRequest<Shop>(
      this.#context.addressOf('gateway'),
      'GET',
      '/booking/shop',
    );
    if (mode === 'managed')
      throw new Error('This shop is managed by its owner, so it gets no throwaway users.');
  }
}
