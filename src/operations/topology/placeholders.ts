import { join } from 'node:path';
import type { ProcessSpec } from './topology.ts';

/**
 * @internal The databases that `holdfast up --engines` can run. Each name is also a placeholder in
 * environment values, such as `{postgres}`.
 */
export const engineNames = ['postgres', 'redis'] as const;
/** @internal */
export type EngineName = (typeof engineNames)[number];

/**
 * @internal Whether an environment variable of the process contains this database's placeholder, `{postgres}`
 * or `{redis}`.
 */
export function usesEngine({ env }: Pick<ProcessSpec, 'env'>, engine: EngineName): boolean {
  return Object.values(env).some((value) => value.includes(`{${engine}}`));
}

/**
 * Fills in the placeholders of environment values once all ports are known. `{address}` is the instance's own
 * `host:port`, and `{addresses}` the addresses of all instances of its service, in order and comma-separated.
 * `{gateway}` is the gateway's address, or empty without a gateway. `{data}` is a folder that the service's
 * instances share. `{postgres}` and `{redis}` are the database URLs. Without `--engines` their variables are
 * omitted, so that the environment of `up` can supply them. Other braces are left unchanged. @internal
 */
export function fillPlaceholders(
  specs: readonly ProcessSpec[],
  place: { readonly host: string; readonly dataFolder: string },
  engineUrl?: (engine: EngineName, service: string) => string,
): ProcessSpec[] {
  const addressOf = ({ port }: ProcessSpec): string => `${place.host}:${port}`;
  const gateway = specs.find(({ role }) => role === 'gateway');
  return specs.map((spec) => {
    const peers = specs.filter(({ service }) => service === spec.service);
    const known: Readonly<Record<string, string | undefined>> = {
      ...Object.fromEntries(engineNames.map((engine) => [engine, engineUrl?.(engine, spec.service)])),
      address: addressOf(spec),
      addresses: peers.map(addressOf).join(','),
      gateway: gateway === undefined ? '' : addressOf(gateway),
      data: join(place.dataFolder, 'data', spec.service),
    };
    // A service may change between such a database and its own, so `places` leaves the former out.
    const usesEngine = engineUrl !== undefined && spec.env.DATABASE_URL?.includes('{postgres}');
    return {
      ...spec,
      env: { ...fillVariables(spec.env, known), ...(usesEngine && { HOLDFAST_PLACES: 'off' }) },
    };
  });
}

/**
 * Replaces the placeholders named in `known`, and leaves out variables that need an undefined one.
 * @internal
 */
export function fillVariables(
  env: ProcessSpec['env'],
  known: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const missing = Object.keys(known).filter((name) => known[name] === undefined);
  const replace = (braces: string, name: string): string =>
    Object.hasOwn(known, name) ? (known[name] ?? '') : braces;
  return Object.fromEntries(
    Object.entries(env)
      .filter(([, value]) => !missing.some((name) => value.includes(`{${name}}`)))
      .map(([name, value]) => [name, value.replace(/\{(\w+)\}/g, replace)]),
  );
}
