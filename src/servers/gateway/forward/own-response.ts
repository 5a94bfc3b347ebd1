import type { HeaderFields } from '../core/cors.ts';

// `getBuiltinModule` is used because importing node:http would also load Node's WebSocket and fetch client.
const { STATUS_CODES } = process.getBuiltinModule('node:http');

/** A response that the gateway generates itself. */
export interface GatewayGeneratedResponse {
  readonly status: number;
  /** Bytes are sent unchanged, with their content type in `lines`. Any other value is sent as JSON. */
  readonly body: unknown;
  /** Further headers, each with its line end. */
  readonly lines?: string | undefined;
}

export const formatHeaderLines = (fields: HeaderFields): string =>
  fields.map(([name, value]) => `${name}: ${value}\r\n`).join('');

/** Serialises the whole response, except for a binary body. */
export function serializeResponse(
  { status, body, lines = '' }: GatewayGeneratedResponse,
  method: string,
  isLast: boolean,
): string {
  const isJson = body !== undefined && !Buffer.isBuffer(body);
  const text = isJson ? JSON.stringify(body) : '';
  const type = isJson ? 'content-type: application/json; charset=utf-8\r\n' : '';
  const bytes = Buffer.isBuffer(body) ? body.length : Buffer.byteLength(text);
  const length = status === 204 || status === 304 ? '' : `content-length: ${bytes}\r\n`;
  const close = isLast ? 'connection: close\r\n' : '';
  const head = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}\r\n${type}${length}${lines}${close}\r\n`;
  return method === 'HEAD' ? head : head + text;
}
