/** The variables that the config gives two services differently, which `process.env` cannot hold. */

import type { ServiceDefinition, Variables } from '../../application/service/index.ts';
import { isSchema } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';

export interface ConfiguredService {
  readonly definition: ServiceDefinition;
  /** The variables that the config gives it. */
  readonly configured: Variables;
  /** All variables that it is started with. */
  readonly variables: Variables;
}

/** Holdfast takes these from each service's own variables, or sets them itself. */
const platformNames: ReadonlySet<string> = new Set([
  ...['PORT', 'HOST', 'DATA_DIR', 'GATEWAYS', 'LOG_LEVEL', 'LOG_FORMAT'],
  ...['AUTH', 'CLUSTER_KEY', 'CLUSTER_KEY_FILE', 'CLUSTER_KEY_SECONDARY'],
]);
const platformPrefixes = ['HOLDFAST_', 'OTEL_'];

/** Throws if a service might look for one of `names` in `process.env`, and take its default instead. */
export function refuseUndeclaredVariables(
  names: readonly string[],
  services: readonly ConfiguredService[],
): void {
  const problems = names
    .filter((name) => !isReadByPlatform(name))
    .flatMap((name) => {
      const undeclared = services
        .filter((service) => name in service.configured && !declaresVariable(service, name))
        .map(({ definition }) => definition.name);
      return undeclared.length === 0 ? [] : [`${name} in the env of ${undeclared.join(' and ')}`];
    });
  if (problems.length === 0) return;

  const text =
    'The config gives services different values of a variable, but here they share one process.env. ' +
    `Declare ${problems.join(', and ')}, where the service is defined, and read it from config. ` +
    'Or give all services the same value, or remove it if nothing reads it.';
  throw new HoldfastError('failed_precondition', text);
}

const isReadByPlatform = (name: string): boolean =>
  platformNames.has(name) || platformPrefixes.some((prefix) => name.startsWith(prefix));

function declaresVariable(
  { definition: { env = {} }, variables }: ConfiguredService,
  name: string,
): boolean {
  if (!isSchema(env)) return Object.hasOwn(env, name);

  // A Standard Schema does not list its fields, but it reads each of them.
  let isRead = false;
  const watched = new Proxy(variables, {
    get(target, key) {
      isRead ||= key === name;
      return Reflect.get(target, key);
    },
  });
  void env['~standard'].validate(watched);
  return isRead;
}
