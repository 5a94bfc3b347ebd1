import type { GatewayConfig, Topology } from '../../../operations/topology/index.ts';

/** What `up` takes from the config. The texts are JSON, and are only compared. */
export interface ConfigContents {
  readonly gateway: GatewayConfig;
  readonly processesText: string;
  /** The settings that `up` reads only at its start. */
  readonly settingsText: string;
}

export function configContentsOf(topology: Topology): ConfigContents {
  const { gateway, processes, production, faults, network } = topology;
  // The gateway's other options are among its routes' settings or its process.
  const listener = { host: network?.gateway?.host, tls: network?.gateway?.tls };
  const settings = { production, faults, ...network, gateway: listener };
  return { gateway, processesText: JSON.stringify(processes), settingsText: JSON.stringify(settings) };
}
