import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import {
  freePort,
  ServiceProcess,
  type ServiceProcessOptions,
  type ServiceResponse,
} from 'holdfast/service/testing';
import type { Machine } from '../../../../src/application/service/testing/index.ts';

/** A product's stock movements, as GET /ledger returns them. */
export interface StockMovements {
  readonly name: string;
  readonly initial: number;
  readonly restocked: number;
  readonly taken: number;
  readonly released: number;
  readonly left: number;
}

/** The catalog as a process, with a folder of its own. */
export class CatalogProcess extends ServiceProcess {
  readonly folder: string;

  /** `toys` is the initial stock, such as `{ Tux: 100 }`. The default is the catalog's own list. */
  static async start(
    options: {
      readonly toys?: Readonly<Record<string, number>>;
      readonly env?: Readonly<Record<string, string>>;
      readonly machine?: Machine | undefined;
      /** The checkout whose program runs. By default it is this one. */
      readonly root?: string;
    } = {},
  ): Promise<CatalogProcess> {
    const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-toystore-catalog-'));
    const env: Record<string, string> = { DATA_DIR: path.join(folder, 'data'), ...options.env };
    if (options.toys !== undefined) {
      env.CATALOG_CSV = path.join(folder, 'toys.csv');
      const lines = Object.entries(options.toys).map(([name, quantity]) => `${name},15.99,${quantity}`);
      await writeFile(env.CATALOG_CSV, ['name,price,quantity', ...lines].join('\n'));
    }
    const main = path.join(options.root ?? '', 'systems/toystore/catalog/main.ts');
    const catalog = new CatalogProcess(main, folder, {
      port: await freePort(),
      machine: options.machine,
      env,
    });
    return catalog.start().catch(async (error: unknown) => {
      await catalog.remove();
      throw error;
    });
  }

  private constructor(main: string, folder: string, options: ServiceProcessOptions) {
    super(main, options);
    this.folder = folder;
  }

  take(request_id: unknown, name: unknown, quantity: unknown, more: object = {}): Promise<ServiceResponse> {
    return this.ask('POST', '/orders', { request_id, name, quantity, ...more });
  }

  release(id: number | string): Promise<ServiceResponse> {
    return this.ask('DELETE', `/orders/${encodeURIComponent(id)}`);
  }

  async left(name: string): Promise<unknown> {
    const { body } = await this.ask('GET', `/products/${encodeURIComponent(name)}`);
    return (body.data as { readonly quantity: number }).quantity;
  }

  async accounts(): Promise<readonly StockMovements[]> {
    return (await this.ask('GET', '/ledger')).body.data as readonly StockMovements[];
  }

  async remove(): Promise<void> {
    await this.kill();
    await rm(this.folder, { recursive: true, force: true });
  }
}
