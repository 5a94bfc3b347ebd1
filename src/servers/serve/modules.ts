import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ServiceDefinition } from '../../application/service/index.ts';
import { ignore, must } from '../../foundation/std/index.ts';
import { enableTypeScript } from '../../foundation/typescript/index.ts';
import type { ProcessSpec } from '../../operations/topology/index.ts';
import type { CoordinatorThreadConfig } from '../gateway/coordinator/wire.ts';
import { exportedServiceOf } from '../module/definition.ts';

/** Imports a service's module, relative to the config's folder. Routes and callers use the config's name. */
export async function loadServiceDefinition(spec: ProcessSpec, folder: string): Promise<ServiceDefinition> {
  const file = resolve(folder, must(spec.program?.module, 'the module of a service'));
  enableTypeScript();

  return exportedServiceOf(await import(pathToFileURL(file).href), file, spec.service);
}

/** Defines the gateway's transaction coordinator, whose modules are relative to the config's folder. */
export async function loadCoordinatorDefinition(
  config: CoordinatorThreadConfig,
  folder: string,
): Promise<ServiceDefinition> {
  const { gatewayCoordinatorService } = await import('../gateway/coordinator/service.ts');
  enableTypeScript();
  return gatewayCoordinatorService({ ...config, folder }, ignore, (url) => import(url));
}
