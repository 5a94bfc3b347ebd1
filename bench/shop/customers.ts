import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { Pool } from 'undici';

export const shopLoadClientCount = 32;

/** The clients of one shop. */
export class ShopLoadClients implements AsyncDisposable {
  readonly #pool: Pool;

  constructor(port: number) {
    this.#pool = new Pool(`http://127.0.0.1:${port}`);
  }

  /** Places orders in a closed loop, and waits until the mail of the last one is stored. */
  async order(count: number): Promise<void> {
    let left = count;
    let lastId = '';
    const customer = async (): Promise<void> => {
      while (left-- > 0) {
        const id = randomUUID();
        const { status, text } = await this.place(id);
        if (status !== 200) throw new Error(`An order got ${status}: ${text}`);
        lastId = id;
      }
    };

    await Promise.all(Array.from({ length: shopLoadClientCount }, customer));
    while ((await this.#send(`/mail/${lastId}@example.com`)).text === '[]') await setTimeout(20);
  }

  place(id: string, item = id): Promise<{ status: number; text: string }> {
    return this.#send('/orders', JSON.stringify({ id, email: `${id}@example.com`, cents: 250, item }));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#pool.destroy();
  }

  async #send(path: string, body?: string): Promise<{ status: number; text: string }> {
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body } as const;
    const response = await this.#pool.request({
      path,
      ...(body === undefined ? { method: 'GET' } : post),
    } as never);
    return { status: response.statusCode, text: await response.body.text() };
  }
}
