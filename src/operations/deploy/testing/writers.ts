import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { expect, vi } from 'vitest';
import type { ExampleSystemsClient } from './visit.ts';

/** Makes one write, and resolves to the check that it is still there. */
type Writer = (count: number) => Promise<() => Promise<void>>;

const restMs = 500;
const readers = 6;

/** Steady writes to kvs, the toy store and the barbershop through the gateway, with their results. */
export class BackgroundWriteLoad {
  acknowledged: { readonly store: string; readonly check: () => Promise<void> }[] = [];
  readonly failures: string[] = [];
  readonly #writers: Record<string, Writer>;
  #isStopped = true;
  #running: Promise<unknown> = Promise.resolve();

  static async open(visit: ExampleSystemsClient): Promise<BackgroundWriteLoad> {
    const { data: toys } = await visit.must('GET', '/toystore/products');
    const barber = await visit.join('barber', 'employee');
    return new BackgroundWriteLoad({
      async kvs() {
        const path = `/kvs-service/kvs/${randomUUID()}`;
        const value = randomUUID();
        await visit.must('PUT', path, { value });
        return async () => expect(await visit.must('GET', path)).toMatchObject({ value });
      },
      async toystore(count) {
        const order = { name: toys[count % toys.length].name, quantity: 1 };
        const { data } = await visit.must('POST', '/toystore/orders', order);
        const path = `/toystore/orders/${data.order_number}`;
        return async () => expect(await visit.must('GET', path)).toMatchObject({ data: order });
      },
      // Creates an account and a chat, which are stored in two different PostgreSQL databases.
      async barbershop() {
        // This writer pauses longer, because each sign-up hashes a password, which is slow.
        await setTimeout(4 * restMs);
        const name = `c${randomUUID().slice(0, 8)}`;
        const customer = await visit.join(name);
        await visit.must('POST', `/chat/chats/start?employee_id=${barber.id}`, undefined, customer);
        return async () => {
          const chats = await visit.must('GET', '/chat/chats/list/my', undefined, await visit.signIn(name));
          expect(chats).toHaveLength(1);
        };
      },
    });
  }

  private constructor(writers: Record<string, Writer>) {
    this.#writers = writers;
  }

  start(): void {
    this.#isStopped = false;
    const running = Object.entries(this.#writers).map(async ([store, write]) => {
      for (let count = 0; !this.#isStopped; count++) {
        await write(count).then(
          (check) => this.acknowledged.push({ store, check }),
          (error: unknown) => this.failures.push(`${new Date().toISOString()} ${store}: ${error}`),
        );
        await setTimeout(restMs);
      }
    });
    this.#running = Promise.all(running);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  /** Resolves when every store has acknowledged further writes. */
  async progress(): Promise<void> {
    const from = this.acknowledged.length;
    const stalled = () =>
      Object.keys(this.#writers).filter(
        (name) => this.acknowledged.slice(from).filter(({ store }) => store === name).length < 2,
      );
    await expect.poll(stalled, { interval: 500 }).toEqual([]);
  }

  /** Reads every acknowledged write back. A replica may lag, so each read is retried for a while. */
  async verify(): Promise<void> {
    const queue = [...this.acknowledged].values();
    const read = async (): Promise<void> => {
      for (const { check } of queue) await vi.waitFor(check, { timeout: 60_000, interval: 500 });
    };
    await Promise.all(Array.from({ length: readers }, read));
  }
}
