import { checkOptions, type KnownOptions } from '../../../foundation/std/index.ts';
import { outsideRequestContext } from '../../../network/calls/serving/index.ts';
import { callerNameOf, checkServiceIdentity } from '../access/callers.ts';
import { refuseShortKey, withKeyIfExposed } from '../access/exposure.ts';
import type { Colocation } from '../colocation.ts';
import type { ServiceDefinition } from '../define.ts';
import { serviceLogger } from '../logger.ts';
import { limitOptions } from '../options/index.ts';
import { assertHostNotSimulated } from '../port/open-port.ts';
import { parseEnvironment } from '../settings/environment.ts';
import { readVariables } from '../settings/variables.ts';
import type { ColocatedService, RunningService, StartOptions } from './running.ts';
import { ServiceRuntime, type ServiceRuntimeOptions } from './service.ts';

const startOptions: KnownOptions<StartOptions> = {
  host: true,
  port: true,
  listenOn: true,
  sharesPort: 'internal',
  isAuxiliary: 'internal',
  env: true,
  discovery: true,
  limits: limitOptions,
  log: true,
  onState: true,
  onBug: true,
};

/**
 * Starts a service inside this process, and resolves when it listens and is ready. Throws a HoldfastError if
 * the environment is invalid (`invalid_argument`) or the port is unavailable (`failed_precondition`).
 */
export async function startService(
  definition: ServiceDefinition,
  options: StartOptions,
): Promise<RunningService> {
  checkOptions('startService', options, startOptions);
  assertHostNotSimulated(options.host);
  // The service outlives a request that starts it, so it must not inherit its trace or its deadline.
  return outsideRequestContext(start, definition, options);
}

/** @internal Like `startService`, for one of several services that `holdfast serve` runs. */
export function startColocated(
  definition: ServiceDefinition,
  options: StartOptions,
  colocation: Colocation,
): Promise<ColocatedService> {
  return outsideRequestContext(start, definition, { ...options, colocation });
}

async function start(
  definition: ServiceDefinition,
  options: ServiceRuntimeOptions,
): Promise<ServiceRuntime> {
  const config = readVariables(definition.env ?? {}, options.env ?? {});
  const given = parseEnvironment(options.env ?? {}, options.listenOn);
  refuseShortKey(given);
  const env = withKeyIfExposed(given, options.host.random);
  checkServiceIdentity(definition);

  const log = options.log ?? serviceLogger(definition, options.host, env);
  const host = { ...options.host, serviceName: callerNameOf(definition.name, options.env) };
  const service = new ServiceRuntime(definition, { ...options, host }, env, log);
  await service.start(config);
  return service;
}
