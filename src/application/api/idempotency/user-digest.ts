import { hash } from 'node:crypto';
import { isDate, isMap, isProxy, isSet } from 'node:util/types';
import { temporalTypeOf } from '../../../foundation/std/index.ts';

/** Stands for the digest of a user that is not plain data. It is stored, and equals no real digest. */
export const noDigest = 'none';

/** The claims of a JWT that change whenever it is refreshed (RFC 7519). */
const refreshedClaims: ReadonlySet<string> = new Set(['iat', 'exp', 'nbf', 'jti']);

/** A date as JSON has it, which is also how it arrives in a user that another service passes on. */
const isoDate = /^\d{4}-(0[1-9]|1[0-2])-[0-3]\d([T ]\d\d:\d\d[\d:.]*(Z|[+-][\d:]+)?(\[[^\]]+\])*)?$/;

/**
 * Returns a digest of a user that stays the same when their token is refreshed, and when they are passed on
 * as JSON. Digests are stored, so a change to this function refuses the repeats of stored requests.
 */
export function userDigestOf(user: object): string {
  // A user may refer to itself, so each object is visited once.
  const digests = new Map<object, string>();
  let mayHideFields = false;

  const textOf = (given: unknown): string | undefined => {
    const isTime = isDate(given) || temporalTypeOf(given) !== undefined;
    const value = isTime ? (given as Date).toJSON() : given;
    if (value === null || (typeof value === 'string' && isoDate.test(value))) return undefined;
    if (typeof value === 'bigint') return String(value);

    mayHideFields ||= !isPlain(value);
    if (mayHideFields) return undefined;
    if (typeof value !== 'object') return JSON.stringify(value);

    if (!digests.has(value)) {
      digests.set(value, 'cycle');
      const members = membersOf(value)
        .map(([name, member]) => [name, textOf(member)])
        .filter(([, text]) => text !== undefined);
      digests.set(value, hash('sha256', JSON.stringify(members), 'base64url'));
    }
    return digests.get(value);
  };

  const digest = textOf(user) ?? '';
  return mayHideFields ? noDigest : digest;
}

/** An instance of a class may have private fields, and a function may close over anything. */
function isPlain(value: unknown): boolean {
  if (typeof value === 'function' || typeof value === 'symbol' || isProxy(value)) return false;
  if (typeof value !== 'object' || value === null) return true;

  const prototype: unknown = Object.getPrototypeOf(value);
  if (Array.isArray(value)) return prototype === Array.prototype;
  if (isSet(value) || isMap(value)) return prototype === Set.prototype || prototype === Map.prototype;

  const hasOnlyVisibleFields = Reflect.ownKeys(value).length === Object.keys(value).length;
  return (prototype === Object.prototype || prototype === null) && hasOnlyVisibleFields;
}

function membersOf(value: object): [string, unknown][] {
  const members = Object.entries(isSet(value) || isMap(value) ? [...value] : value);
  return members.filter(([name]) => !refreshedClaims.has(name)).sort(([a], [b]) => (a < b ? -1 : 1));
}
