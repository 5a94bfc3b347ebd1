import { limits as defaultLimits, type ServiceLimits } from '../limits.ts';
import { parseEnvironment, type ServiceEnvironment, type Variables } from './environment.ts';

/** @internal One setting, formatted for display. */
export interface Setting {
  /** The name of the variable or limit. */
  readonly name: string;
  /** The effective value, or null if it is set and may be a secret. */
  readonly value: string | null;
  /** The default value; absent if only the service itself knows it. */
  readonly byDefault?: string;
}

/** @internal The response of GET `/_holdfast/settings`. */
export interface Settings {
  readonly environment: readonly Setting[];
  /** The other variables that the topology sets for this service. */
  readonly own: readonly Setting[];
  readonly limits: readonly Setting[];
}

export function effectiveSettingsOf(env: ServiceEnvironment, limits: ServiceLimits): Settings {
  const defaults = partsOf(parseEnvironment({}));
  const names = Object.keys(limits) as (keyof ServiceLimits)[];
  return {
    environment: [
      ...Object.entries(partsOf(env)).map(([name, value]) => ({
        name,
        value,
        byDefault: defaults[name] ?? '',
      })),
      { name: 'CLUSTER_KEY', value: env.clusterKey === undefined ? 'none' : null },
    ],
    own: ownVariables(env.variables).map((name) => {
      return { name, value: valueUnlessSecret(name, env.variables[name] ?? '') };
    }),
    limits: names.map((name) => {
      return { name, value: String(limits[name]), byDefault: String(defaultLimits[name]) };
    }),
  };
}

const partsOf = (env: ServiceEnvironment): Readonly<Record<string, string>> => ({
  HOST: env.host,
  HOLDFAST_REGISTRY: env.registries.join(',') || 'none',
  HOLDFAST_WEIGHT: String(env.weight),
  HOLDFAST_ZONE: env.zone ?? 'none',
  HOLDFAST_FAULTS: env.faults ? 'on' : 'off',
  HOLDFAST_BREAK: env.broken ?? 'none',
  HOLDFAST_DATA: env.dataFolder ?? 'none',
  LOG_FORMAT: env.logFormat,
  LOG_LEVEL: env.logLevel,
});

const ownVariables = ({ HOLDFAST_VARIABLES: names = '' }: Variables): readonly string[] =>
  names.split(',').filter(Boolean);

export const isSecretName = (name: string): boolean =>
  /key|secret|token|pass|credential|private|salt|auth/i.test(name);

const numberOrSwitch = /^(\d+(\.\d+)?|on|off|true|false|none)$/;
const path = /^\.{0,2}\/[\w./-]*$/;
/** Matches one or more addresses without a user, path or query. */
const addresses = /^((https?:\/\/)?[\w.-]+:\d+\/?(,(?=.)|$))+$/;

/** Variables are not marked as secret, so a value is shown only if its name and format look harmless. */
export function valueUnlessSecret(name: string, value: string): string | null {
  const isPlain = [numberOrSwitch, path, addresses].some((form) => form.test(value));
  return isPlain && !isSecretName(name) ? value : null;
}
