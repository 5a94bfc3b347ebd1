import { pathToFileURL } from 'node:url';
import type { ServiceDefinition } from '../../application/service/index.ts';
import { enableTypeScript } from '../../foundation/typescript/index.ts';

/**
 * Imports the service that the environment names, and exits if the module has none. `importModule` is the
 * main file's own `import()`, which in a simulation gives each process a copy of the service.
 */
export async function importServiceDefinition(
  importModule: (url: string) => Promise<{ default?: ServiceDefinition }>,
): Promise<ServiceDefinition> {
  enableTypeScript();

  const { HOLDFAST_MODULE: file = '', HOLDFAST_SERVICE: name } = process.env;
  const { default: definition } = await importModule(pathToFileURL(file).href);
  if (typeof definition !== 'object' || typeof definition?.name !== 'string') {
    process.stderr.write(`${file} exports no service. Write: export default defineService({ ... })\n`);
    process.exit(2);
  }
  // The config's name overrides the definition's, because routes and callers use that one.
  return { ...definition, name: name ?? definition.name };
}
