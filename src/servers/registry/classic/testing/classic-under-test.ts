import * as http from 'node:http';
import type { AddressInfo } from 'node:net';
import { startService, type Variables } from '../../../../application/service/index.ts';
import { createLogger } from '../../../../foundation/telemetry/index.ts';
import { registryService } from '../../service.ts';
import { type RegistryResponse, RegistryUnderTest, testHost } from '../../testing/registry-under-test.ts';

/** A registry in this process, started with the environment given, on a free port. */
export async function startRegistry(env: Variables): Promise<RegistryUnderTest> {
  const logged: string[] = [];
  const service = await startService(registryService({ warmingMs: 0 }), {
    host: testHost,
    env: { PORT: '0', ...env },
    log: createLogger({ format: 'text', level: 'info', write: (line) => logged.push(line) }),
  });
  return new RegistryUnderTest(service, logged);
}

/** Returns the instances that the registry lists for a service. */
// biome-ignore lint/suspicious/noExplicitAny: tests look into instances of any shape
export async function listedInstances(registry: RegistryUnderTest, service: string): Promise<any[]> {
  return (await registry.ask('GET', `/v1/services/${service}`)).body.instances;
}

export function postInstanceRegistration(
  registry: RegistryUnderTest,
  body: unknown,
  headers: Record<string, string> = {},
): Promise<RegistryResponse> {
  return registry.ask('POST', '/register', body, headers);
}

/** A minimal probe target. Its current `answer` handles each request. */
export class FakeHealthProbeTarget {
  readonly requests: http.IncomingMessage[] = [];
  answer: (response: http.ServerResponse) => void = (response) => response.writeHead(202).end('{}');
  #server: http.Server | undefined;
  port = 0;

  static async start(): Promise<FakeHealthProbeTarget> {
    const probed = new FakeHealthProbeTarget();
    await probed.listen();
    return probed;
  }

  get host(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** Listens on the previous port, if there was one. */
  async listen(): Promise<void> {
    const server = http.createServer((request, response) => {
      this.requests.push(request);
      this.answer(response);
    });
    this.#server = server;
    await new Promise<void>((resolve, reject) => {
      server.on('error', reject);
      server.listen(this.port, '127.0.0.1', resolve);
    });
    this.port = (server.address() as AddressInfo).port;
  }

  async die(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server === undefined) return;
    await new Promise<void>((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  }
}
