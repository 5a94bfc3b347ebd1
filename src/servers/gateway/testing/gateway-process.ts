import { ServiceProcess } from '../../../application/service/testing/index.ts';
import type { GatewayConfig } from '../../../operations/topology/index.ts';

/**
 * Runs the gateway in its own process, for black-box tests. Its service `up` has one instance, at `upstream`,
 * such as `http://127.0.0.1:20000`.
 */
export function spawnTestGatewayProcess(upstream: string, config: GatewayConfig): ServiceProcess {
  const env = { UPSTREAM: upstream, HOLDFAST_ROUTES: JSON.stringify(config), HOLDFAST_FAULTS: 'off' };
  return new ServiceProcess('src/servers/gateway/testing/main.ts', { env });
}
