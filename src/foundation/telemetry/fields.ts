import { describeError, HoldfastError, stackOf, temporalTypeOf } from '../std/index.ts';
import { limits } from './limits.ts';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';

/** The fields of a log line, in display order. Undefined fields are omitted. */
export type LogFields = Readonly<Record<string, unknown>>;

/**
 * The field names whose values are never logged, in any spelling, such as `X-Holdfast-Key` or
 * `x_holdfast_key`.
 */
const secretNames = new Set([
  'authorization',
  'proxyauthorization',
  'xholdfastkey',
  'clusterkey',
  'cookie',
  'setcookie',
  'password',
  'token',
  'accesstoken',
  'refreshtoken',
  'ticket',
  'secret',
]);

export const redactedText = '[redacted]';

/** Fields that hold a URL or path, whose query string may contain a secret. */
const addressNames = new Set(['endpoint', 'path', 'url', 'error', 'stack']);
const secretInQuery = /([?&](?:ticket|token|access_token|password|key|secret)=)[^&\s"#]*/gi;

/** Caches whether a name is secret. A program has few names, and every line checks them. */
const verdicts = new Map<string, boolean>();

export function isSecretFieldName(name: string): boolean {
  const known = verdicts.get(name);
  if (known !== undefined) return known;
  const verdict = secretNames.has(name.toLowerCase().replace(/[-_]/g, ''));
  if (verdicts.size < limits.fieldNamesKnownMax) verdicts.set(name, verdict);
  return verdict;
}

/** Returns a bounded copy of the fields without secrets, with each error and its causes as one string. */
export function sanitizeLogFields(fields: LogFields): LogFields {
  const all: Record<string, unknown> = {};
  for (const name of Object.keys(fields)) {
    const value = shown(name, fields[name]);
    if (value !== undefined && typeof value !== 'function') all[name] = value;
  }
  return all;
}

/**
 * Adds a `stack` field with the stack traces of the `error` field and its causes, unless the log line already
 * has a stack.
 */
export function withErrorStackField(fields: LogFields): LogFields {
  // A retryable error gets no stack, because an outage or an overload would repeat the same one for every
  // request.
  if (fields.error instanceof HoldfastError && fields.error.retryable) return fields;
  return fields.error === undefined || 'stack' in fields
    ? fields
    : { ...fields, stack: stackOf(fields.error) };
}

/**
 * @internal Converts a thrown value to OpenTelemetry's exception attributes for a span. Secrets are redacted.
 */
export function exceptionOf(thrown: unknown): Record<string, string> {
  const { stack } = withErrorStackField({ error: thrown });
  return {
    ...(thrown instanceof Error && { 'exception.type': thrown.name }),
    'exception.message': shownText('error', describeError(thrown)),
    ...(typeof stack === 'string' && { 'exception.stacktrace': shownText('stack', stack) }),
  };
}

function shown(name: string, value: unknown): unknown {
  if (isSecretFieldName(name)) return value === undefined ? undefined : redactedText;
  if (typeof value === 'string') return shownText(name, value);
  if (typeof value !== 'object' || value === null) return value;
  return shownObject(name, value, { depth: 0, entriesLeft: limits.logEntriesMax });
}

function shownText(name: string, text: string): string {
  const visible =
    addressNames.has(name) && text.includes('=') ? text.replace(secretInQuery, `$1${redactedText}`) : text;
  const { logValueCharsMax } = limits;
  if (visible.length <= logValueCharsMax) return visible;
  return `${visible.slice(0, logValueCharsMax)}... (${visible.length - logValueCharsMax} more characters)`;
}

/** The remaining budget for a nested value, which may be wide, deep or circular. */
interface Budget {
  readonly depth: number;
  entriesLeft: number;
}

function shownObject(name: string, value: object, budget: Budget): unknown {
  // A thrown plain object is reduced to its message, because the objects that some SDKs throw hold a whole
  // request with its credentials.
  const isThrown = name === 'error' && typeof (value as Partial<Error>).message === 'string';
  if (value instanceof Error || isThrown) return shownText(name, describeError(value));
  if (value instanceof URL) return shownText('url', value.href);
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? 'invalid date' : value.toISOString();
  if (temporalTypeOf(value) !== undefined) return String(value);
  if (ArrayBuffer.isView(value)) return `[${value.byteLength} bytes]`;
  if (value instanceof Map) return shownObject(name, Object.fromEntries(value), budget);
  if (value instanceof Set) return shownObject(name, [...value], budget);
  if (budget.depth >= limits.logDepthMax) return '[...]';
  const inner = { depth: budget.depth + 1, entriesLeft: budget.entriesLeft };
  const kept: [string, unknown][] = [];
  for (const [key, entry] of Object.entries(value)) {
    if (inner.entriesLeft <= 0) break;
    inner.entriesLeft--;
    kept.push([key, shownEntry(key, entry, inner)]);
  }
  budget.entriesLeft = inner.entriesLeft;
  return Array.isArray(value) ? kept.map(([, entry]) => entry) : Object.fromEntries(kept);
}

function shownEntry(name: string, entry: unknown, budget: Budget): unknown {
  if (typeof entry === 'bigint') return String(entry);
  if (typeof entry !== 'object' || entry === null || isSecretFieldName(name)) return shown(name, entry);
  return shownObject(name, entry, budget);
}
