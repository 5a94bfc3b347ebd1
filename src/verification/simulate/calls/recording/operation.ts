import { unescape as unescapeUri } from 'node:querystring';
import { isRecord } from '../../primitives/values.ts';
import type { CallableOperation } from '../../run/call.ts';
import { cookieText, sendRequest } from '../request.ts';
import type { ProtocolCall } from './exchange.ts';
import type { RecordedRoute } from './route.ts';

const operationNameOf = (method: string, pattern: string, label: string | undefined): string =>
  [method, pattern, label].filter(Boolean).join(' ');

/** Returns the operation that sends one recorded call, changed only where a call's input differs from it. */
export function recordedOperationOf(
  { request, label, isRead, interpret }: ProtocolCall,
  { segments, pattern }: RecordedRoute,
  service: string,
): CallableOperation {
  const { method } = request;

  const send: CallableOperation['send'] = async ({ input, caller }, { address }) => {
    const fields = isRecord(input) ? input : {};
    const path = segments.map(({ key, value, text }) => {
      const given = String(fields[key] ?? value);
      return given === value ? text : encodeURIComponent(given);
    });

    const headers = { ...caller?.headers };
    const cookies = Object.entries(caller?.cookies ?? {}).map(
      ([name, value]) => `${name}=${spellCookie(value, request.cookies[name])}`,
    );
    if (cookies.length > 0) headers.cookie = cookies.join('; ');
    if (caller?.token) headers.authorization = `Bearer ${caller.token}`;

    const reply = await sendRequest(address(service), {
      method,
      path: path.join('/'),
      query: request.query?.encode(fields.query) ?? '',
      body: request.body?.encode(fields.body),
      headers,
      cookies: {},
    });
    return interpret(reply);
  };

  return {
    name: operationNameOf(method, pattern, label),
    service,
    method: isRead ? 'GET' : method,
    send,
  };
}

function spellCookie(value: string, recorded = ''): string {
  if (unescapeUri(recorded) === value) return recorded;
  return recorded.includes('%') ? encodeURIComponent(value) : cookieText(value);
}
