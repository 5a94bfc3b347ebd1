import { parseEnvironment } from '../../application/service/index.ts';
import type { Topology } from '../../operations/topology/index.ts';
import { loopback } from '../up/options.ts';

/**
 * If PORT is set, a hosting platform must reach the process from outside, over IPv4 or IPv6. Otherwise the
 * config determines the address, as for `up`.
 */
export function addressOf({ processes, network }: Topology, environment: NodeJS.ProcessEnv) {
  const configured = network?.gateway?.host ?? network?.host;
  const { host, port } = parseEnvironment(environment, configured ?? (environment.PORT ? '::' : loopback));
  return { host, port: port ?? processes.find(({ role }) => role === 'gateway')?.port ?? 8000 };
}
