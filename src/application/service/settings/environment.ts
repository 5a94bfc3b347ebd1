import {
  acceptSecondaryClusterKey,
  currentClusterKey,
  isClusterKey,
  useClusterKeyFile,
} from '../../../foundation/cluster-key/index.ts';
import type { Breakage } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { LogFormat, LogLevel } from '../../../foundation/telemetry/index.ts';

/** The validated environment of a service process. An empty variable counts as not set. */
export interface ServiceEnvironment {
  /** `PORT`; 0 takes a free one. */
  readonly port: number | undefined;
  /** `HOST`; loopback unless the service says otherwise. */
  readonly host: string;
  /**
   * `HOLDFAST_ADVERTISE_HOST`: the host at which other services reach this instance, if it differs from
   * `host`.
   */
  readonly advertiseHost?: string | undefined;
  /** `HOLDFAST_DRAIN_DELAY_MS`: how long it keeps serving after a stop signal. */
  readonly drainDelayMs?: number | undefined;
  /** `HOLDFAST_DRAIN_TIMEOUT_MS`: how long after a stop signal it cuts off the requests in flight. */
  readonly drainTimeoutMs?: number | undefined;
  /** `HOLDFAST_REGISTRY`: base addresses; empty for `none`. */
  readonly registries: readonly string[];
  /** The instance id, from `HOLDFAST_INSTANCE`. */
  readonly instance: string | undefined;
  /** `HOLDFAST_WEIGHT`: this instance's load-balancing weight, 1 by default. With 0 it gets no traffic. */
  readonly weight: number;
  /** `HOLDFAST_ZONE`: the zone in which this instance runs. Callers prefer instances in their own zone. */
  readonly zone: string | undefined;
  /**
   * `CLUSTER_KEY`, or the first key in `CLUSTER_KEY_FILE`: required by internal endpoints. Never log it. It
   * changes with the file, so read it for each request, or use `keyHeaders`. Beyond loopback, a service
   * without either gets a random key.
   */
  readonly clusterKey: string | undefined;
  /** @internal The service listens beyond loopback without a key, so nobody knows `clusterKey`. */
  readonly hasMadeUpKey?: boolean | undefined;
  /** `HOLDFAST_METRICS_TOKEN`: grants access to `/metrics` and to nothing else. */
  readonly metricsToken?: string | undefined;
  /** `HOLDFAST_FAULTS=on`: fault injection is enabled. */
  readonly faults: boolean;
  /**
   * `HOLDFAST_BREAK`: the deliberate bug to inject, to show that the fault-injection tests (drills) can fail.
   */
  readonly broken: Breakage | undefined;
  /** `HOLDFAST_DATA` or `DATA_DIR`: the folder for the service's data. */
  readonly dataFolder: string | undefined;
  /** The format of log lines, from `LOG_FORMAT`. */
  readonly logFormat: LogFormat;
  /** The lowest level that is logged, from `LOG_LEVEL`. */
  readonly logLevel: LogLevel;
  /** All environment variables, unparsed, from which the service reads its own. */
  readonly variables: Variables;
}

export type Variables = Readonly<Record<string, string | undefined>>;

const loopback = '127.0.0.1';
const defaultRegistry = 'http://127.0.0.1:8500';
const logFormats: readonly LogFormat[] = ['text', 'json', 'ecs'];
const logLevels: readonly LogLevel[] = ['debug', 'info', 'warn', 'error', 'fatal', 'silent'];

/**
 * Throws `invalid_argument` with one sentence for each invalid variable. `listenOn` is the address to listen
 * on when `HOST` is not set.
 */
export function parseEnvironment(variables: Variables, listenOn = loopback): ServiceEnvironment {
  const problems: string[] = [];
  const read = <T>(name: string, parse: (text: string) => T): T | undefined => {
    const text = variables[name]?.trim();
    if (text === undefined || text === '') return undefined;
    try {
      return parse(text);
    } catch (error) {
      problems.push(`${name} ${(error as Error).message}`);
      return undefined;
    }
  };
  const keys = { key: read('CLUSTER_KEY', parseKey), secondary: read('CLUSTER_KEY_SECONDARY', parseKey) };
  if (keys.secondary !== undefined && !variables.CLUSTER_KEY)
    problems.push('CLUSTER_KEY_SECONDARY needs CLUSTER_KEY, the key that is sent.');
  const key =
    read('CLUSTER_KEY_FILE', (file) => useClusterKeyFile(file, keys.key)) ??
    acceptSecondaryClusterKey(keys.key, keys.secondary);
  const environment: ServiceEnvironment = {
    port: read('PORT', parsePort),
    host: read('HOST', parseHost) ?? listenOn,
    advertiseHost: read('HOLDFAST_ADVERTISE_HOST', parseHost),
    drainDelayMs: read('HOLDFAST_DRAIN_DELAY_MS', parseDelay),
    drainTimeoutMs: read('HOLDFAST_DRAIN_TIMEOUT_MS', parseDelay),
    registries: read('HOLDFAST_REGISTRY', parseRegistries) ?? [defaultRegistry],
    instance: read('HOLDFAST_INSTANCE', parseInstance),
    weight: read('HOLDFAST_WEIGHT', parseWeight) ?? 1,
    zone: read('HOLDFAST_ZONE', parseZone),
    get clusterKey() {
      return key && currentClusterKey(key);
    },
    metricsToken: read('HOLDFAST_METRICS_TOKEN', parseKey),
    faults: read('HOLDFAST_FAULTS', oneOf(['on', 'off'])) === 'on',
    broken: read('HOLDFAST_BREAK', (name) => name),
    dataFolder: read('HOLDFAST_DATA', String) ?? read('DATA_DIR', String),
    logFormat: read('LOG_FORMAT', oneOf(logFormats)) ?? 'text',
    logLevel: read('LOG_LEVEL', oneOf(logLevels)) ?? 'info',
    variables,
  };
  if (environment.broken !== undefined && !environment.faults) {
    problems.push('HOLDFAST_BREAK is only for tests, where HOLDFAST_FAULTS is on: unset it.');
  }
  if (problems.length > 0) throw new HoldfastError('invalid_argument', problems.join(' '));
  return environment;
}

function parsePort(text: string): number {
  const port = Number(text);
  if (/^\d{1,5}$/.test(text) && port <= 65_535) return port;
  throw new Error(`must be a whole number from 0 to 65535, not ${quoted(text)}.`);
}

function parseDelay(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= 600_000) return Number(text);
  throw new Error(`must be a whole number of milliseconds from 0 to 600000, not ${quoted(text)}.`);
}

function parseHost(text: string): string {
  const host = text.startsWith('[') && text.endsWith(']') ? text.slice(1, -1) : text;
  if (host.includes('%')) {
    throw new Error(
      `must have no zone id (%...): it cannot be announced, others cannot use it; not ${quoted(text)}.`,
    );
  }
  // The host is registered and becomes part of URLs, so it must be valid there.
  const inUrl = host.includes(':') ? `[${host}]` : host;
  if (/^[\w.:-]{1,253}$/.test(host) && URL.canParse(`http://${inUrl}`)) return host;
  throw new Error(`must be an address or a host name such as 127.0.0.1, not ${quoted(text)}.`);
}

function parseRegistries(text: string): readonly string[] {
  if (text === 'none') return [];
  return text.split(',').map((part) => {
    const address = part.trim();
    const url = URL.canParse(address) ? new URL(address) : undefined;
    if (url?.protocol === 'http:' && url.pathname === '/' && url.search === '') return url.origin;
    const form = 'must be addresses such as http://127.0.0.1:8500 with commas between, or none';
    throw new Error(`${form}, not ${quoted(address)}.`);
  });
}

function parseInstance(text: string): string {
  if (/^[\w.-]{1,128}$/.test(text)) return text;
  throw new Error(`must be letters, digits, dots and dashes, at most 128, not ${quoted(text)}.`);
}

function parseWeight(text: string): number {
  const weight = Number(text);
  if (/^[\d.]+(e-?\d+)?$/.test(text) && weight >= 0 && weight <= 1_000) return weight;
  throw new Error(`must be a number from 0 to 1000, not ${quoted(text)}.`);
}

function parseZone(text: string): string {
  if (/^[A-Za-z0-9._-]{1,64}$/.test(text)) return text;
  throw new Error(`must be letters, digits and . _ -, at most 64, not ${quoted(text)}.`);
}

function parseKey(text: string): string {
  if (isClusterKey(text)) return text;
  throw new Error('must be printable ASCII without spaces, at most 512 characters.');
}

function oneOf<T extends string>(choices: readonly T[]): (text: string) => T {
  return (text) => {
    const choice = choices.find((each) => each === text.toLowerCase());
    if (choice !== undefined) return choice;
    throw new Error(
      `must be ${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}, not ${quoted(text)}.`,
    );
  };
}

/** Quotes a value for logs, without the password that a URL may contain. */
function quoted(text: string): string {
  const open = text.replace(/\/\/[^/@]*@/, '//...@');
  return JSON.stringify(open.length > 80 ? `${open.slice(0, 80)}...` : open);
}

/** Whether the host is a loopback address, which only this machine can reach. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);
}

/** Whether the host is a wildcard address, which stands for every address of this machine. */
export function isWildcardHost(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}
