import { randomBytes } from 'node:crypto';
import type { ExperimentContext, ExperimentRequest } from 'holdfast/topology';
import type { Shop } from '../contracts/shop.ts';
import { DemoClient, type SignInResponse } from '../demo/guest.ts';

export interface ThrowawayUser {
  readonly id: number;
  readonly firstName: string;
  readonly credentials: { readonly username: string; readonly password: string };
  readonly headers: Readonly<Record<string, string>>;
}

/** Sends a request through the gateway, and rejects unless it succeeds. */
export async function sendToShop<Body>(
  context: ExperimentContext,
  method: string,
  path: string,
  parts: Omit<ExperimentRequest, 'method' | 'url'> = {},
): Promise<Body> {
  const { status, body } = await context.send<Body>({
    method,
    url: context.addressOf('gateway') + path,
    ...parts,
  });
  if (status >= 400) throw new Error(`${method} ${path} got ${status} ${JSON.stringify(body)}`);
  return body as Body;
}

/** Resolves to the status of a sign-in, which is 200 only while the account exists. */
export async function signInStatusOf(
  context: ExperimentContext,
  { credentials, firstName }: ThrowawayUser,
  from?: string,
): Promise<number> {
  const url = `${context.addressOf('gateway')}/authen/authen/signin`;
  const says = `asks {to} to sign ${firstName} in`;
  const explain = (status: number): string =>
    `${firstName} ${status === 200 ? 'can still' : 'cannot'} sign in`;
  return (await context.send({ method: 'POST', url, body: credentials, from, says, explain })).status;
}

/** The accounts of an experiment, which last no longer than its page. */
export class ThrowawayUsers {
  readonly #context: ExperimentContext;
  readonly #requested: ThrowawayUser['credentials'][] = [];
  readonly #haveBoxes: boolean;

  /** With `haveBoxes`, the picture has a box for each first name, which sends that user's requests. */
  constructor(context: ExperimentContext, { haveBoxes = false } = {}) {
    this.#context = context;
    this.#haveBoxes = haveBoxes;
  }

  async create(firstName: string, type: 'customer' | 'employee'): Promise<ThrowawayUser> {
    const from = this.#haveBoxes ? firstName : undefined;
    await this.#requireOpenShop(from);

    const credentials = {
      username: `throwaway-${randomBytes(4).toString('hex')}`,
      password: randomBytes(12).toString('hex'),
    };
    const body = { ...credentials, first_name: firstName, last_name: 'Throwaway', user_type: type };

    // The account may exist even if one of the two requests fails.
    this.#requested.push(credentials);
    await sendToShop(this.#context, 'POST', '/authen/authen/signup', { body, from, isRoutine: true });
    return { ...(await this.#signIn(credentials, from)), firstName };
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

  async #signIn(
    credentials: ThrowawayUser['credentials'],
    from: string | undefined,
  ): Promise<Omit<ThrowawayUser, 'firstName'>> {
    const { user_id, token } = await sendToShop<SignInResponse>(
      this.#context,
      'POST',
      '/authen/authen/signin',
      { body: credentials, from, isRoutine: true },
    );
    return { id: user_id, credentials, headers: { authorization: `Bearer ${token}` } };
  }

  async #requireOpenShop(from: string | undefined): Promise<void> {
    const { mode } = await sendToShop<Shop>(this.#context, 'GET', '/booking/shop', {
      from,
      isRoutine: true,
    });
    if (mode === 'managed')
      throw new Error('This shop is managed by its owner, so it gets no throwaway users.');
  }
}
