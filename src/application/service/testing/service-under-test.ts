import { faultsAllowedBy, nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { defineService, type ServiceDefinition } from '../define.ts';
import type { RunningService, StartOptions } from '../lifecycle/running.ts';
import { startService } from '../lifecycle/start.ts';
import { RawConnection } from './raw-connection.ts';

export interface ServiceUnderTest {
  readonly service: RunningService;
  readonly logged: string[];
  /** A new connection, closed with the test. */
  connect(): Promise<RawConnection>;
  url(path: string): string;
  stop(): Promise<void>;
}

/** Starts a service on a free port, without a registry, and records its log lines. */
export async function startUnderTest(
  definition: Omit<ServiceDefinition, 'name'>,
  options: Partial<StartOptions> = {},
): Promise<ServiceUnderTest> {
  const logged: string[] = [];
  const env = { HOLDFAST_REGISTRY: 'none', HOLDFAST_FAULTS: 'on', ...options.env };
  const named = { name: 'subject', label: 'S', ...definition };
  // One with a name is defined already, and may carry what `withEvents` or `withJobs` has added.
  const service = await startService('name' in definition ? named : defineService(named), {
    host: nodeHost({ faultsAllowed: faultsAllowedBy(env) }),
    log: createLogger({ format: 'text', level: 'info', service: 'S', write: (line) => logged.push(line) }),
    ...options,
    env,
  });
  const connections: RawConnection[] = [];
  return {
    service,
    logged,
    async connect() {
      const connection = await RawConnection.open(service.port);
      connections.push(connection);
      return connection;
    },
    url: (path) => `${service.address}${path}`,
    async stop() {
      for (const connection of connections) connection.close();
      await service.drain();
    },
  };
}
