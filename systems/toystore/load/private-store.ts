import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { readCatalogEnvironment } from '../catalog/environment.ts';
import { productsToCsv, readProducts } from '../catalog/products-file.ts';
import { limits } from './limits.ts';
import type { OwnProcess } from './own-process.ts';

/** The base addresses of the parts behind a front end. */
export interface StoreBackEnd {
  readonly catalog: string;
  readonly orders: readonly string[];
}

export type ProcessStarter = (
  part: 'catalog' | 'order',
  variables: NodeJS.ProcessEnv,
) => Promise<OwnProcess>;

/** Starts a catalog and three order replicas with their data in `folder`. No toy ever sells out there. */
export async function startPrivateBackEnd(folder: string, start: ProcessStarter): Promise<StoreBackEnd> {
  const toys = readProducts(readCatalogEnvironment({}).productsFile);
  const productsFile = join(folder, 'catalog.csv');
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    productsFile,
    productsToCsv(toys.map((toy) => ({ ...toy, quantity: limits.privateStock }))),
  );

  const catalog = await start('catalog', { CATALOG_CSV: productsFile, DATA_DIR: join(folder, 'catalog') });

  const ports = await freePorts(limits.privateReplicas);
  const backEnd = { catalog: catalog.address, orders: ports.map((port) => `http://127.0.0.1:${port}`) };
  const shared = { ...addressVariablesOf(backEnd), DATA_DIR: folder };
  await Promise.all(ports.map((port) => start('order', { ...shared, PORT: String(port) })));
  return backEnd;
}

export function addressVariablesOf({ catalog, orders }: StoreBackEnd): NodeJS.ProcessEnv {
  const { hostname, port } = new URL(catalog);
  const replicas = orders.map((address) => new URL(address).host);
  return { CATALOG_HOST: hostname, CATALOG_PORT: port, ORDER_ADDRESSES: replicas.join() };
}

/** The replicas must know each other's ports before they start. */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));

  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}
