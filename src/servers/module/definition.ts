import { pathToFileURL } from 'node:url';
import type { ServiceDefinition } from '../../application/service/index.ts';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { enableTypeScript } from '../../foundation/typescript/index.ts';

export interface ServiceModule {
  readonly default?: ServiceDefinition;
}

/**
 * Returns the service that a module exports, or throws `failed_precondition`. The config's `name` overrides
 * the definition's, because routes and callers use that one.
 */
export function exportedServiceOf(
  { default: definition }: ServiceModule,
  file: string,
  name: string | undefined,
): ServiceDefinition {
  if (typeof definition !== 'object' || typeof definition?.name !== 'string') {
    const text = `${file} exports no service. Write: export default defineService({ ... })`;
    throw new HoldfastError('failed_precondition', text);
  }
  return { ...definition, name: name ?? definition.name };
}

/**
 * Imports the service that the environment names, and exits if the module has none. `importModule` is the
 * main file's own `import()`, which in a simulation gives each process a copy of the service.
 */
export async function importServiceDefinition(
  importModule: (url: string) => Promise<ServiceModule>,
): Promise<ServiceDefinition> {
  enableTypeScript();

  const { HOLDFAST_MODULE: file = '', HOLDFAST_SERVICE: name } = process.env;
  const module = await importModule(pathToFileURL(file).href);
  try {
    return exportedServiceOf(module, file, name);
  } catch (error) {
    process.stderr.write(`${describeError(error)}\n`);
    process.exit(2);
  }
}
