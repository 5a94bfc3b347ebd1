import { freePort, ServiceProcess } from 'holdfast/service/testing';
import { FakeCatalogService } from './catalog-stand-in.ts';
import { FakeOrderReplicas } from './orders-stand-in.ts';

/** A front end process, with in-process fakes of the services that it calls. */
export class FrontEndFixture {
  readonly frontEnd: ServiceProcess;
  readonly catalog: FakeCatalogService;
  readonly orders: FakeOrderReplicas;

  constructor(frontEnd: ServiceProcess, catalog: FakeCatalogService, orders: FakeOrderReplicas) {
    this.frontEnd = frontEnd;
    this.catalog = catalog;
    this.orders = orders;
  }

  static async start(environment: Readonly<Record<string, string>> = {}): Promise<FrontEndFixture> {
    const port = await freePort();
    const catalog = await new FakeCatalogService(port).start();
    const orders = await FakeOrderReplicas.start();
    const env = { CATALOG_PORT: String(port), ...orders.environment, ...environment };
    const main = 'systems/toystore/front-end/main.ts';
    const frontEnd = await new ServiceProcess(main, { port: await freePort(), env }).start();
    return new FrontEndFixture(frontEnd, catalog, orders);
  }

  /** Resolves when the cache has subscribed to invalidations and is therefore in use. */
  async cached(): Promise<void> {
    await this.frontEnd.line(/the cache is in use/);
  }

  async stop(): Promise<void> {
    await this.frontEnd.kill();
    await Promise.all([this.catalog.stop(), this.orders.stop()]);
  }
}
