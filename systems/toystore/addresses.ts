import { replicaListVariable } from 'holdfast/replicas';
import { type VariablesOf, variable } from 'holdfast/service';

export const catalogServiceName = 'toystore-catalog';

const replicas = replicaListVariable();
const host = variable.host().optional();
const port = variable.integer(1, 65_535).optional();

/**
 * The environment variables that give the addresses of the catalog and the order replicas, instead of a
 * registry lookup.
 */
export const serviceAddressEnvVariables = {
  CATALOG_HOST: host,
  CATALOG_PORT: port,
  ORDER_ADDRESSES: variable
    .custom(`${replicas.rule} and addresses`, (text) => {
      const list = replicas.parse(text);
      const addresses = new Set(list?.map(({ address }) => address));
      return addresses.size === list?.length ? list : undefined;
    })
    .optional(),
  ORDER_HOST_1: host,
  ORDER_PORT_1: port,
  ORDER_HOST_2: host,
  ORDER_PORT_2: port,
  ORDER_HOST_3: host,
  ORDER_PORT_3: port,
};

type Given = VariablesOf<typeof serviceAddressEnvVariables>;

const loopback = '127.0.0.1';
const defaultPorts = { catalog: 8101, firstOrder: 8111 };

/** Where the services are if all are started by hand, without a registry. */
export const defaultAddresses = {
  [catalogServiceName]: [`http://${loopback}:${defaultPorts.catalog}`],
  'toystore-order': [0, 1, 2].map((index) => `http://${loopback}:${defaultPorts.firstOrder + index}`),
};

/** Returns the catalog's `host:port`, or undefined if no variable gives it. */
export function catalogAddress({ CATALOG_HOST: host, CATALOG_PORT: port }: Given): string | undefined {
  if (host === undefined && port === undefined) return undefined;
  return `${host ?? loopback}:${port ?? defaultPorts.catalog}`;
}

export interface OrderReplicaAddress {
  readonly id: number;
  /** The replica's `host:port`. */
  readonly address: string;
}

/** Returns the listed order replicas, or else three, with defaults for unset hosts and ports. */
export function orderReplicaAddresses(env: Given): readonly OrderReplicaAddress[] {
  if (env.ORDER_ADDRESSES !== undefined) return env.ORDER_ADDRESSES;

  return ([1, 2, 3] as const).map((id) => {
    const port = env[`ORDER_PORT_${id}`] ?? defaultPorts.firstOrder + id - 1;
    return { id, address: `${env[`ORDER_HOST_${id}`] ?? loopback}:${port}` };
  });
}
