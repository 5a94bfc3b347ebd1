import { pathToFileURL } from 'node:url';
import type { ServiceDefinition } from '../../application/service/index.ts';
import { enableTypeScript } from '../../foundation/typescript/index.ts';

/** Imports the service that the environment names. Exits if the module has none. */
export async function importServiceDefinition(): Promise<ServiceDefinition> {
  enableTypeScript();

  const { HOLDFAST_MODULE: file = '', HOLDFAST_SERVICE: name } = process.env;
  const module: { default?: ServiceDefinition } = await import(pathToFileURL(file).href);
  const definition = module.default;
  if (typeof definition !== 'object' || typeof definition?.name !== 'string') {
    process.stderr.write(`${file} exports no service. Write: export default defineService({ ... })\n`);
    process.exit(2);
  }
  // The config's name overrides the definition's, because routes and callers use that one.
  return { ...definition, name: name ?? definition.name };
}
