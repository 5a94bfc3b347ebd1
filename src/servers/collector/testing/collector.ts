import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startService } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { type CollectorOptions, collectorService } from '../service.ts';

export interface CollectorResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly bytes: Buffer;
  /** The parsed body, if the response is JSON. */
  readonly body: Readonly<Record<string, unknown>>;
}

export interface CollectorUnderTest {
  readonly address: string;
  readonly folder: string;
  readonly logged: readonly string[];
  /** Sends an OTLP request, as protobuf unless the headers say otherwise. */
  send(
    signal: string,
    body: Uint8Array | string,
    headers?: Readonly<Record<string, string>>,
  ): Promise<CollectorResponse>;
  /** Sends a query with the cluster key. */
  get(target: string): Promise<CollectorResponse>;
  stop(): Promise<void>;
}

export const clusterKey = 'the-key';

/** A collector on a free port, with a folder of its own. */
export async function startCollector(
  env: Readonly<Record<string, string>> = {},
  options: CollectorOptions = {},
): Promise<CollectorUnderTest> {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-collector-'));
  const logged: string[] = [];
  const service = await startService(collectorService(options), {
    host: nodeHost({ faultsAllowed: false }),
    log: createLogger({ format: 'text', level: 'info', write: (line) => logged.push(line) }),
    env: { HOLDFAST_REGISTRY: 'none', HOLDFAST_DATA: folder, CLUSTER_KEY: clusterKey, ...env },
  });
  return {
    address: service.address,
    folder,
    logged,
    send: (signal, body, headers) =>
      ask(`${service.address}/v1/${signal}`, {
        method: 'POST',
        body: Buffer.from(body),
        headers: { 'content-type': 'application/x-protobuf', ...headers },
      }),
    get: (target) => ask(`${service.address}${target}`, { headers: { 'x-holdfast-key': clusterKey } }),
    async stop() {
      await service.drain();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function ask(url: string, request: RequestInit): Promise<CollectorResponse> {
  const answer = await fetch(url, request);
  const { status, headers } = answer;
  const bytes = Buffer.from(await answer.arrayBuffer());
  const isJson = headers.get('content-type')?.startsWith('application/json') === true;
  return { status, headers, bytes, body: isJson ? JSON.parse(bytes.toString()) : {} };
}
