import fs from 'node:fs';
import path from 'node:path';
import { freePorts } from '../measure/ports.ts';

export const repositoryRootFolder = path.resolve(import.meta.dirname, '../..');

export interface ShopProject {
  readonly folder: string;
  /** The gateway's port. */
  readonly port: number;
}

/**
 * Writes the project of `holdfast init` from the given checkout, on free ports. `urlOf` gives a service a
 * database of its own.
 */
export async function writeShopProject(
  parent: string,
  checkout: string,
  urlOf?: (service: string) => string,
): Promise<ShopProject> {
  const folder = fs.mkdtempSync(path.join(parent, 'shop-'));
  fs.cpSync(path.join(checkout, 'templates'), folder, { recursive: true });
  fs.writeFileSync(path.join(folder, 'package.json'), '{ "type": "module" }');
  fs.mkdirSync(path.join(folder, 'node_modules'));
  fs.symlinkSync(checkout, path.join(folder, 'node_modules/holdfast'));
  fs.symlinkSync(path.join(checkout, 'node_modules/zod'), path.join(folder, 'node_modules/zod'));

  const ports = await freePorts(4);
  const [gateway, registry, collector, console] = ports.map((port) => ({ port }));
  // The rate limit stays enabled, but is set higher than the benchmark's request rate.
  const rateLimit = { perS: 1_000_000, burst: 1_000_000 };
  const platform = { gateway: { ...gateway, defaults: { rateLimit } }, registry, collector, console };
  const envOf = (name: string): string => (urlOf ? `env: { DATABASE_URL: '${urlOf(name)}' }` : 'env');

  const file = path.join(folder, 'holdfast.config.ts');
  const config = fs
    .readFileSync(file, 'utf8')
    .replace('defineConfig({', `defineConfig({ ...${JSON.stringify(platform)},`)
    .replace(/^( +(\w+): .*)env \},$/gm, (_, start, name) => `${start}${envOf(name)} },`);
  fs.writeFileSync(file, config);
  return { folder, port: ports[0] as number };
}
