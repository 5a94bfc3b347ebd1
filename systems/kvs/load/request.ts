import { type Dispatcher, request } from 'undici';
import { limits } from './limits.ts';

export type KvsHttpMethod = 'GET' | 'PUT' | 'DELETE';

/** A replica's response. */
export interface ReplicaResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

export interface ReplicaRequest {
  /** The replica's `host:port`. */
  readonly address: string;
  readonly method: KvsHttpMethod;
  readonly key: string;
  readonly value?: string | undefined;
  /** The client's causal metadata. */
  readonly metadata?: unknown;
  readonly withinMs?: number | undefined;
  readonly dispatcher?: Dispatcher | undefined;
}

/** Returns undefined if no response came in time, in which case the request may have been executed. */
export async function sendToReplica(replicaRequest: ReplicaRequest): Promise<ReplicaResponse | undefined> {
  const { address, method, key, value, metadata = null, withinMs, dispatcher } = replicaRequest;
  try {
    const response = await request(`http://${address}/kvs/${key}`, {
      method,
      body: JSON.stringify({ value, 'causal-metadata': metadata }),
      signal: AbortSignal.timeout(withinMs ?? limits.requestMs),
      ...(dispatcher === undefined ? {} : { dispatcher }),
    });
    return { status: response.statusCode, body: (await response.body.json()) as ReplicaResponse['body'] };
  } catch {
    return undefined;
  }
}
