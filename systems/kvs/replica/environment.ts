import { join } from 'node:path';
import type { Address } from 'holdfast/host';
import {
  parseEnvironment,
  readVariables,
  type ServiceEnvironment,
  type Variables,
  type VariablesOf,
  variable,
} from 'holdfast/service';
import { HoldfastError, must } from 'holdfast/std';
import { addressFormatHint, parseAddress } from './address.ts';
import { limits } from './limits.ts';

const address = variable.custom(addressFormatHint, (text) => parseAddress(text) && text);
const schema = {
  SOCKET_ADDRESS: address.optional(),
  FORWARDING_ADDRESS: address.optional(),
  VIEW: variable
    .custom(
      `addresses with commas between, each ${addressFormatHint}`,
      variable.list(address, Infinity).parse,
    )
    .optional(),
  STORE_NAME: variable.text().optional(),
  SHARD_COUNT: variable.custom('unset, as sharding is not supported', () => undefined).optional(),
  QUOTA_MIB: variable.integer(1, limits.quotaMiBMax).optional(),
  CAUSAL_WAIT_MS: variable.integer(0, limits.causalWaitMsMax, 'milliseconds').optional(),
  ANTI_ENTROPY_MS: variable
    .integer(limits.antiEntropyMsMin, limits.antiEntropyMsMax, 'milliseconds')
    .optional(),
};

/** The mode of an instance, as its environment selects it. */
export type KvsInstanceMode =
  /** Stores nothing and forwards every request to `to`, a `host:port`. */
  | { readonly kind: 'proxy'; readonly to: string }
  /** A standalone store. */
  | { readonly kind: 'alone'; readonly address: string }
  /** One of several replicas. `isAdded` is true if its own address was missing from `VIEW`. */
  | {
      readonly kind: 'replica';
      readonly address: string;
      readonly members: readonly string[];
      readonly isAdded: boolean;
    };

export interface KvsEnvironment {
  readonly mode: KvsInstanceMode;
  /**
   * The defaults for `PORT` and `HOST`, taken from the address at which peers reach this instance, or else
   * loopback.
   */
  readonly port: number;
  readonly listenOn: string | undefined;
  /** The data folder. If undefined, nothing is persisted. */
  readonly folder: string | undefined;
  /** If undefined, the store has the service's name. */
  readonly storeName: string | undefined;
  /** If undefined, the quota follows the memory limit. */
  readonly quotaMiB: number | undefined;
  readonly causalWaitMs: number | undefined;
  readonly antiEntropyMs: number | undefined;
}

const defaultPort = 8090;

export function readKvsEnvironment(variables: Variables): KvsEnvironment {
  const env = readVariables(schema, variables);
  const own = env.SOCKET_ADDRESS;
  const address = own === undefined ? undefined : parseAddress(own);
  const port = address?.port ?? defaultPort;
  const listenOn = address === undefined ? undefined : address.host.includes(':') ? '::' : '0.0.0.0';
  const service = parseEnvironment(variables, listenOn);
  return {
    mode: modeOf(env, { host: service.host, port: service.port ?? port }),
    port,
    listenOn,
    folder: folderOf(service, own),
    storeName: env.STORE_NAME,
    quotaMiB: env.QUOTA_MIB,
    causalWaitMs: env.CAUSAL_WAIT_MS,
    antiEntropyMs: env.ANTI_ENTROPY_MS,
  };
}

function modeOf(env: VariablesOf<typeof schema>, listensOn: Address): KvsInstanceMode {
  const { SOCKET_ADDRESS: own, VIEW: view, FORWARDING_ADDRESS: to } = env;
  if (view !== undefined && to !== undefined) {
    throw wrong('VIEW and FORWARDING_ADDRESS are both set: an instance is a replica or a proxy.');
  }
  if (to !== undefined) {
    if (to === own || isListener(must(parseAddress(to), 'a checked address'), listensOn)) {
      throw wrong('FORWARDING_ADDRESS is the address of this proxy itself: name the main instance.');
    }
    return { kind: 'proxy', to };
  }
  if (view === undefined) {
    return { kind: 'alone', address: own ?? `127.0.0.1:${listensOn.port}` };
  }
  const members = [...new Set(view)];
  if (own === undefined) {
    throw wrong('VIEW is set and SOCKET_ADDRESS is not: say where the other replicas find this one.');
  }
  const isAdded = !members.includes(own);
  if (isAdded) members.push(own);
  if (members.length > limits.viewMax) {
    throw wrong(`VIEW has ${members.length} addresses with its own: ${limits.viewMax} are the most.`);
  }
  return { kind: 'replica', address: own, members, isAdded };
}

/**
 * Host names of the local machine. A server that listens on one of these names is also reachable through the
 * other names.
 */
const loopback = ['127.0.0.1', 'localhost', '::1', '0.0.0.0', '::'];

/** Whether requests sent to `to` would reach a server that listens on this host and port. */
function isListener(to: Address, { host, port }: Address): boolean {
  const isSame = to.host === host || (loopback.includes(to.host) && loopback.includes(host));
  return isSame && to.port === port;
}

/** Returns the instance's own data folder, which is distinct even if instances share a directory. */
function folderOf(
  { dataFolder, instance, port }: ServiceEnvironment,
  own: string | undefined,
): string | undefined {
  if (dataFolder === ':memory:') return undefined;
  const place = own === undefined ? String(port ?? defaultPort) : own.replace(/[^\w.-]+/g, '-');
  return dataFolder ?? join('.holdfast', 'data', instance ?? `kvs-${place}`);
}

function wrong(message: string): HoldfastError {
  return new HoldfastError('invalid_argument', message);
}
