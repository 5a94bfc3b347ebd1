import type { Agent } from 'node:http';

export interface HttpRequest {
  readonly url: string;
  readonly method: 'GET' | 'PUT' | 'DELETE';
  readonly headers: Record<string, string>;
  readonly body?: string | undefined;
}

/** Called in this order. `ended` comes last and once, unless the exchange was aborted. */
export interface HttpResponseCallbacks {
  started(status: number): void;
  received(chunk: Buffer): void;
  /** `error` is set if the response is incomplete. */
  ended(error?: Error): void;
}

/** Sends a request. The returned function aborts it, after which the listener is not called again. */
export function sendHttpRequest(
  agent: Agent,
  { url, body, ...options }: HttpRequest,
  listener: HttpResponseCallbacks,
): () => void {
  let isOver = false;
  const end = (error?: Error): void => {
    if (isOver) return;
    isOver = true;
    listener.ended(error);
  };
  const request = process.getBuiltinModule('node:http').request(url, { ...options, agent });
  request.on('error', end).on('response', (response) => {
    response.on('error', end).on('end', end);
    response.on('data', (chunk: Buffer) => isOver || listener.received(chunk));
    if (!isOver) listener.started(response.statusCode ?? 0);
  });
  request.end(body);
  return () => {
    if (!isOver) request.destroy();
    isOver = true;
  };
}
