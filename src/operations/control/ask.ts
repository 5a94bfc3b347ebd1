import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { type ErrorCode, envelopeType, errorCodes, HoldfastError } from '../../foundation/std/index.ts';

// An `import` of node:http would also load Node's own copy of undici.
const { request } = process.getBuiltinModule('node:http');

/** A request to one of Holdfast's own processes. */
export interface ControlRequest {
  /** The host to connect to; this machine by default. */
  readonly host?: string | undefined;
  readonly port: number;
  readonly key: string;
  readonly path: string;
  /** The HTTP method. By default it is POST if there is a body, and GET otherwise. */
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: unknown;
  readonly waitMs: number;
}

/** Resolves to the JSON body of the response. Rejects as `sendControlRequest` does. */
export async function requestJson<Body>({ waitMs, ...rest }: ControlRequest): Promise<Body> {
  // A service may have an error format of its own, which has no code. This asks for the platform's.
  const headers = { accept: envelopeType, ...rest.headers };
  return (await json(await sendControlRequest({ ...rest, headers }, AbortSignal.timeout(waitMs)))) as Body;
}

/**
 * Sends a request, and resolves once a successful response begins. Rejects with the server's HoldfastError,
 * or with the node:http error if no response arrives.
 */
export async function sendControlRequest(
  { host = '127.0.0.1', port, key, path, body, ...given }: Omit<ControlRequest, 'waitMs'>,
  signal?: AbortSignal,
): Promise<IncomingMessage> {
  const method = given.method ?? (body === undefined ? 'GET' : 'POST');
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const headers = { ...given.headers, ...keyHeaders(key) };
    const options = { host, port, path, method, headers, signal, agent: false };
    request(options, resolve).on('error', reject).end(JSON.stringify(body));
  });
  if ((response.statusCode ?? 0) < 300) return response;
  throw errorFromWire((await json(response)) as ErrorResponseJson);
}

export interface ErrorResponseJson {
  readonly error?: { readonly code?: string; readonly message?: string };
}

export function errorFromWire({ error }: ErrorResponseJson): HoldfastError {
  const code =
    error?.code !== undefined && error.code in errorCodes ? (error.code as ErrorCode) : 'unknown';
  return new HoldfastError(code, error?.message ?? 'The process gave no reason.');
}

export function isConnectionRefused(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
}
