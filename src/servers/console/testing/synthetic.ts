import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { EndpointState, UpstreamState } from '../../../network/calls/index.ts';
import {
  controlServerPaths,
  type ProcessList,
  type ProcessStatusRow,
  type RunningSystemList,
} from '../../../operations/control/index.ts';

/** Simulates `holdfast up` and any number of instances in one process, with changing metrics. */
export class SyntheticTopology {
  readonly controlPort: number;
  readonly #servers: readonly Server[];

  /** Each service calls two others, without cycles. */
  static async start(services: number, instancesEach: number): Promise<SyntheticTopology> {
    const startedMs = performance.now();
    const listening = await Promise.all(
      Array.from({ length: services }, (_, service) =>
        listen((request, response) => {
          const count = (performance.now() - startedMs) / 10;
          const called = [2 * service + 1, 2 * service + 2].filter((each) => each < services);
          const upstreams = called.map((each) => upstreamState(each, instancesEach, count));
          response.end(
            request.url === '/metrics' ? metricsText(count, called) : JSON.stringify({ upstreams }),
          );
        }),
      ),
    );
    const list: ProcessList = {
      ...{ id: 'synthetic', pid: 1, startedAt: '', config: '', draining: false, console: null },
      processes: listening.flatMap(({ port }, service) =>
        Array.from({ length: instancesEach }, (_, index) => rowOf(service, index + 1, port)),
      ),
      events: [],
    };
    const control = await listen((request, response) => {
      if (request.url === controlServerPaths.drillEvents) response.flushHeaders();
      else if (request.url === controlServerPaths.systems)
        response.end(JSON.stringify({ systems: [], refusal: null } satisfies RunningSystemList));
      else response.end(JSON.stringify(list));
    });
    return new SyntheticTopology(
      control.port,
      [...listening, control].map(({ server }) => server),
    );
  }

  private constructor(controlPort: number, servers: readonly Server[]) {
    this.controlPort = controlPort;
    this.#servers = servers;
  }

  stop(): void {
    for (const server of this.#servers) {
      server.closeAllConnections();
      server.close();
    }
  }
}

async function listen(
  answer: RequestListener,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer(answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}

function rowOf(service: number, number: number, port: number): ProcessStatusRow {
  return {
    ...{
      role: 'service',
      service: `s${service}`,
      instance: `s${service}-${number}`,
      port,
      pid: 1,
      state: 'ready',
    },
    ...{ zone: null, weight: null, restarts: 0, since: new Date().toISOString(), problem: null },
  };
}

function upstreamState(service: number, instances: number, count: number): UpstreamState {
  return {
    ...{ service: `s${service}`, balance: 'p2c', lookup: 'known', retriesLeft: 10, queued: 0, p99Ms: 20 },
    inFlightMax: 256,
    instances: Array.from({ length: instances }, (_, index): EndpointState => {
      const id = `s${service}-${index + 1}`;
      return {
        ...{ id, address: `${id}:1`, state: 'ready', weight: 1, use: 'preferred', why: 'healthy' },
        ...{ inFlight: Math.floor(count) % 5, streams: 0, latencyMs: 5 + (count % 7), score: 5 },
        ...{ good: 100, bad: 0, picks: Math.floor(count), breaker: 'closed', appetite: 1 },
      };
    }),
    choices: [],
  };
}

function metricsText(count: number, called: readonly number[]): string {
  return [
    ...histogramLines('http_server_request_duration_seconds', 'http_route="/a"', count),
    ...called.flatMap((service) =>
      histogramLines('http_client_request_duration_seconds', `server_address="s${service}"`, count),
    ),
    `process_cpu_time_seconds_total{cpu_mode="user"} ${count / 900}`,
    `process_memory_usage_bytes ${9e7 + (count % 100) * 1e5}`,
    ...[
      'store_members 3',
      'store_live 3',
      'store_keys 1204',
      'store_unstable 7',
      'log_term 3',
      'log_leading 0',
    ].map((line) => `holdfast_${line}`),
    `holdfast_log_applied ${Math.floor(count)}`,
  ].join('\n');
}

function histogramLines(name: string, labels: string, count: number): readonly string[] {
  const bounds = ['0.001', '0.0025', '0.005', '0.01', '0.025', '0.05', '0.1', '0.25', '1', '+Inf'];
  return [
    ...bounds.map((le, index) => {
      const share = Math.min(1, (index + 1) / 6);
      return `${name}_bucket{${labels},le="${le}"} ${Math.floor(count * share)}`;
    }),
    `${name}_count{${labels}} ${Math.floor(count)}`,
  ];
}
