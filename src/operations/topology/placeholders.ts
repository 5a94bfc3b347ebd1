import { join } from 'node:path';
import type { ProcessSpec } from './topology.ts';

/** @internal The engines that `holdfast up --engines` can run. Each name is also a placeholder. */
export const engineNames = ['postgres', 'redis'] as const;
/** @internal */
export type EngineName = (typeof engineNames)[number];

/** @internal Whether a variable of the process has the engine's placeholder. */
export function usesEngine({ env }: Pick<ProcessSpec, 'env'>, engine: EngineName): boolean {
  return Object.values(env).some((value) => value.includes(`{${engine}}`));
}

/**
 * Puts into environment values what is known once every port is: `{address}` is where the instance itself
 * listens, `host:port`; `{addresses}` are those of all instances of its service, in order, with commas
 * between; `{gateway}` is where the gateway listens, nothing without one; `{data}` is a folder that the
 * instances of the service share. `{postgres}` and `{redis}` are the engines' URLs. Without engines their
 * variables are left out, so that the environment of `up` can supply them. Other braces stay as they are.
 * @internal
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
    return { ...spec, env: fillVariables(spec.env, known) };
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
