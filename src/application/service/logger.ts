import type { Host } from '../../foundation/host/index.ts';
import { createLogger, type Logger } from '../../foundation/telemetry/index.ts';
import { currentContext } from '../../network/calls/serving/index.ts';
import type { ServiceDefinition } from './define.ts';
import type { ServiceEnvironment } from './settings/environment.ts';

/** @internal Creates a service's logger, with the format and level from its environment. */
export function serviceLogger(
  definition: ServiceDefinition,
  host: Host,
  env: Pick<ServiceEnvironment, 'logFormat' | 'logLevel' | 'instance' | 'variables'>,
): Logger {
  return createLogger({
    format: env.logFormat,
    level: env.logLevel,
    service: definition.label ?? definition.name,
    about: { name: definition.name, version: definition.version, instance: env.instance },
    trace: currentContext,
    command: env.variables.HOLDFAST_STARTED_AS,
    commandOptions: env.variables.HOLDFAST_STARTED_WITH,
    wallMs: () => host.clock.wallMs(),
  });
}
