import type { Api } from '../../application/api/index.ts';
import type { ServiceProgram } from './app.ts';
import type { DeployOptions, System, SystemCommand } from './config.ts';
import type { GatewayConfig } from './gateway.ts';
import type { NetworkConfig } from './network.ts';
import type { ServeConfig } from './serve.ts';

/** @internal A resolved config: every process to run, with all that is needed to start it. */
export interface Topology {
  readonly production: boolean;
  /** Undefined if the config does not set it. */
  readonly faults: boolean | undefined;
  /** Addresses and TLS. */
  readonly network?: NetworkConfig | undefined;
  readonly serve?: ServeConfig | undefined;
  /** The systems that were chosen. */
  readonly systems: readonly ResolvedSystem[];
  /** The registry first, then the services in the order they were written, then the other servers. */
  readonly processes: readonly ProcessSpec[];
  /** Routes of the chosen systems, and how the gateway calls their services. */
  readonly gateway: GatewayConfig;
}

/** @internal */
export interface ResolvedSystem
  extends Pick<System, 'name' | 'summary' | 'load' | 'drill' | 'scenario' | 'demo' | 'showcase' | 'serve'> {
  readonly services: readonly string[];
  /** The contracts of its services. */
  readonly apis?: readonly Api[] | undefined;
  readonly commands: readonly SystemCommand[];
  readonly try: readonly string[];
}

/** @internal */
export interface ProcessSpec {
  readonly role: 'registry' | 'service' | 'gateway' | 'collector' | 'console' | 'engine';
  readonly service: string;
  /**
   * The instance's name, such as `echo-a-1`, which is stable across restarts. For a platform server such as
   * `registry`, it is the server's name.
   */
  readonly instance: string;
  readonly main: URL;
  /** What `main` runs, for a service that the config lists directly. */
  readonly program?: ServiceProgram | undefined;
  /** The port to listen on. 0 means a free port, chosen when the process starts. */
  readonly port: number;
  /** Undefined if the config does not set it. */
  readonly weight?: number | undefined;
  readonly zone?: string | undefined;
  readonly env: Readonly<Record<string, string>>;
  readonly args: readonly string[];
  readonly deploy?: DeployOptions | undefined;
}
