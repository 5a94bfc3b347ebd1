import { InvalidationSource } from 'holdfast/cache';
import { nodeHost } from 'holdfast/host/node';
import { linkMagic } from 'holdfast/link';
import { defineService, type RunningService, startService } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { limits } from './limits.ts';

/** A fake catalog on a real port, which a test controls directly. */
export class FakeCatalogService {
  readonly products = new Map<string, { readonly price: number; quantity: number }>([
    ['Tux', { price: 15.99, quantity: 100 }],
    ['Lego', { price: 49.5, quantity: 3 }],
    ['a/b c%2F+?ü', { price: 1, quantity: 1 }],
  ]);
  /** The names of the requested products. `*` stands for the full list. */
  readonly asked: string[] = [];
  readonly #port: number;
  #source: InvalidationSource | undefined;
  #service: RunningService | undefined;

  constructor(port: number) {
    this.#port = port;
  }

  async start(): Promise<this> {
    const host = nodeHost({ faultsAllowed: false });
    const definition = defineService({
      name: 'toystore-catalog',
      errorBody: ({ status, message }) => ({ error: { code: status, message } }),
      http: (app, { acceptConnections }) => {
        const address = `127.0.0.1:${this.#port}`;
        const source = new InvalidationSource({ host, address, session: `s${Date.now()}` });
        this.#source = source;
        acceptConnections(linkMagic, (connection) => source.accept(connection));
        app.addHook('onClose', () => new Promise<void>((resolve) => source.close(resolve)));
        app.get('/products', () => {
          this.asked.push('*');
          return { data: [...this.products].map(([name, product]) => ({ name, ...product })) };
        });
        app.get<{ Params: { name: string } }>('/products/:name', ({ params: { name } }) => {
          this.asked.push(name);
          const product = this.products.get(name);
          if (product === undefined) throw new HoldfastError('not_found', 'product not found');
          return { data: { name, ...product } };
        });
      },
    });
    this.#service = await startService(definition, { host, port: this.#port, env: noRegistryEnvVariables });
    return this;
  }

  /** Resolves when no cache has the old stock any more. */
  async sell(name: string, quantity: number): Promise<void> {
    const product = this.products.get(name);
    if (product !== undefined) product.quantity -= quantity;
    await new Promise<void>((resolve) => this.#source?.publish([name], resolve));
  }

  async stop(): Promise<void> {
    await this.#service?.drain(limits.drainMs);
  }
}

export const noRegistryEnvVariables = { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' };
