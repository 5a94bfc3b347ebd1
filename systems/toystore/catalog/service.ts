import { type AddressInfo, isIPv6 } from 'node:net';
import type { FastifyInstance } from 'fastify';
import { InvalidationSource } from 'holdfast/cache';
import { linkMagic } from 'holdfast/link';
import {
  announcedHost,
  defineService,
  type ServiceContext,
  type ServiceDefinition,
} from 'holdfast/service';
import { HoldfastError, must, toAll } from 'holdfast/std';
import { countEvents } from 'holdfast/telemetry';
import { errorBody } from '../errors.ts';
import { acceptForms } from '../forms.ts';
import type { Product } from '../product.ts';
import type { Catalog } from './catalog.ts';
import { logCatalogEvents } from './catalog-log.ts';
import type { CatalogEnvironment } from './environment.ts';
import { applyFileEdits } from './file-edits.ts';
import { limits } from './limits.ts';
import { type OpenedCatalog, openCatalog } from './open.ts';
import { readProducts } from './products-file.ts';
import { addCatalogRoutes } from './routes.ts';

/**
 * The catalog service: the toys, their stock, and the stock reservations. `exit` must end the process at
 * once, because no further write may be acknowledged.
 */
export function catalogService(environment: CatalogEnvironment, exit: () => void): ServiceDefinition {
  return defineService({
    name: 'toystore-catalog',
    allow: { connections: ['toystore'] },
    calls: false,
    errorBody,
    async http(app, context) {
      let source: InvalidationSource | undefined;
      // Peers identify this process by its port, so no invalidation is published until the server is
      // listening.
      app.server.once('listening', () => {
        source = sourceAt(app, context);
      });
      context.acceptConnections(linkMagic, (connection) =>
        must(source, 'a port that listens').accept(connection),
      );
      const catalog = await open(environment, context, exit, (names, done) => {
        if (source === undefined) done();
        else source.publish(names, done);
      });
      context.host.messages?.track('stock', () => catalog.quantities(limits.notedProductsMax));
      acceptForms(app);
      await addCatalogRoutes(app, catalog, context);
      // This hook runs last, because requests in flight may still need these resources.
      app.addHook('onClose', async () => {
        await new Promise<void>((resolve) => catalog.close(resolve));
        await new Promise<void>((resolve) => (source === undefined ? resolve() : source.close(resolve)));
      });
    },
  });
}

async function open(
  environment: CatalogEnvironment,
  { host, log, meter, setNotReady }: ServiceContext,
  exit: () => void,
  publish: InvalidationSource['publish'],
): Promise<Catalog> {
  const path = environment.productsFile;
  let fileProducts: readonly Product[] | undefined;
  const products = () => {
    fileProducts ??= readProducts(path);
    return fileProducts;
  };
  const fatal = (message: string): void => {
    const advice = 'It is read again at the next start; if that fails too, look at the disk.';
    log.fatal({ error: `The journal can no longer be trusted: ${message} ${advice}` });
    exit();
  };
  const reportDeletion = ({ type }: { readonly type: string }): void => {
    if (type === 'deleted') setNotReady?.('The journal was deleted.');
  };
  const observe = toAll(logCatalogEvents(log), countEvents(meter), reportDeletion);
  const opened = await new Promise<OpenedCatalog>((resolve) => {
    openCatalog({ ...environment, host, products, publish, fatal, observe }, resolve);
  });
  if (!opened.ok) throw new HoldfastError('failed_precondition', opened.message);
  for (const damage of opened.damage) log.error({ status: 'damaged', error: `${damage} ${damageAdvice}` });

  await applyFileEdits(opened.catalog, { path, source: environment.productSource, read: products }, log);
  return opened.catalog;
}

const damageAdvice =
  'It is left out. After a power cut no client was aware of it; else purchases are missing: compare what ' +
  'GET /ledger says was taken with the orders.';

function sourceAt(app: FastifyInstance, { host, env, log, meter }: ServiceContext): InvalidationSource {
  const { port } = app.server.address() as AddressInfo;
  const own = announcedHost(env);
  return new InvalidationSource({
    host,
    address: `${isIPv6(own) ? `[${own}]` : own}:${port}`,
    session: crypto.randomUUID(),
    clusterKey: env.clusterKey,
    observe: toAll(logCatalogEvents(log), countEvents(meter)),
  });
}
