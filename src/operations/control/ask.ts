import { request } from 'node:http';
import { type ErrorCode, errorCodes, HoldfastError, keyHeader } from '../../foundation/std/index.ts';

/** A request to one of Holdfast's own processes. */
export interface ControlRequest {
  /** This machine by default. */
  readonly host?: string | undefined;
  readonly port: number;
  readonly key: string;
  readonly path: string;
  /** POST with a body, else GET. */
  readonly method?: string | undefined;
  readonly body?: unknown;
  readonly waitMs: number;
}

/**
 * Sends a request. Rejects with the server's HoldfastError, or with the node:http error if no response
 * arrives.
 */
export function ask<Body>(asking: ControlRequest): Promise<Body> {
  const { host = '127.0.0.1', port, key, path, method, body, waitMs } = asking;
  return new Promise((resolve, reject) => {
    const sent = request({
      host,
      port,
      path,
      method: method ?? (body === undefined ? 'GET' : 'POST'),
      headers: { [keyHeader]: key },
      signal: AbortSignal.timeout(waitMs),
      agent: false,
    });
    sent.on('error', reject);
    sent.on('response', (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', reject);
      response.on('end', () => {
        try {
          const value = JSON.parse(Buffer.concat(chunks).toString('utf8')) as Body & WireError;
          if ((response.statusCode ?? 0) < 300) resolve(value);
          else reject(failureOf(value));
        } catch (error) {
          reject(error);
        }
      });
    });
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

export interface WireError {
  readonly error?: { readonly code?: string; readonly message?: string };
}

export function failureOf({ error }: WireError): HoldfastError {
  const code =
    error?.code !== undefined && error.code in errorCodes ? (error.code as ErrorCode) : 'unknown';
  return new HoldfastError(code, error?.message ?? 'The process gave no reason.');
}

export function isRefused(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
}
