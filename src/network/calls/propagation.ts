import { callerHeader } from '../../foundation/std/index.ts';
import { addresseeHeader } from './addressee.ts';
import { attemptHeader, previousAttemptsHeader, timeoutHeader } from './context.ts';

export type HeaderValue = string | string[];

/** The headers that carry an attempt's caller, target service, deadline and number. */
export const attemptHeaderNames: ReadonlySet<string> = new Set([
  callerHeader,
  addresseeHeader,
  timeoutHeader,
  attemptHeader,
]);

/**
 * The per-attempt headers of a gRPC call, including gRPC's own, such as `grpc-timeout`. An HTTP call passes
 * gRPC's own headers on unchanged, because gRPC-Web needs them.
 */
export const grpcAttemptHeaderNames: ReadonlySet<string> = new Set([
  ...attemptHeaderNames,
  'grpc-timeout',
  previousAttemptsHeader,
]);

/**
 * Merges the caller's headers (`own`) with the propagated ones, whose names are in lower case. Both, and the
 * result, are flat lists of names and values. The caller's value wins, except for the lower-case names in
 * `never`.
 */
export function mergeHeaders(
  own: readonly HeaderValue[],
  propagated: Readonly<Record<string, string>>,
  never: ReadonlySet<string>,
): string[] {
  const merged: HeaderValue[] = [];
  const given = new Set<string>();
  for (let index = 0; index + 1 < own.length; index += 2) {
    const name = String(own[index]).toLowerCase();
    if (never.has(name)) continue;
    given.add(name);
    merged.push(own[index] as string, own[index + 1] as HeaderValue);
  }
  for (const name in propagated) if (!given.has(name)) merged.push(name, propagated[name] as string);
  // undici accepts a list of values for a header, although its types do not say so.
  return merged as string[];
}
