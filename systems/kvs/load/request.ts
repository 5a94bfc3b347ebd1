import { type Dispatcher, request } from 'undici';

/** A replica's response. */
export interface ReplicaResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

export interface ReplicaRequest {
  /** `host:port` */
  readonly address: string;
  readonly method: 'GET' | 'PUT' | 'DELETE';
  readonly key: string;
  readonly value?: string | undefined;
  /** The client's causal metadata. */
  readonly metadata?: unknown;
  readonly withinMs: number;
  readonly dispatcher?: Dispatcher | undefined;
}

/** Returns undefined if no response came in time, in which case the request may have been executed. */
export async function send(replicaRequest: ReplicaRequest): Promise<ReplicaResponse | undefined> {
  const { address, method, key, value, metadata = null, withinMs, dispatcher } = replicaRequest;
  try {
    const response = await request(`http://${address}/kvs/${key}`, {
      method,
      body: JSON.stringify({ value, 'causal-metadata': metadata }),
      signal: AbortSignal.timeout(withinMs),
      ...(dispatcher === undefined ? {} : { dispatcher }),
    });
    return {
      status: response.statusCode,
      body: JSON.parse(await response.body.text()) as ReplicaResponse['body'],
    };
  } catch {
    return undefined;
  }
}
