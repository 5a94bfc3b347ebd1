import { hash } from 'node:crypto';

/** The claims of a JWT that change whenever it is refreshed (RFC 7519). */
const refreshedClaims: ReadonlySet<string> = new Set(['iat', 'exp', 'nbf', 'jti']);

/** A date as JSON has it, which is also how it arrives in a user that another service passes on. */
const isoDate = /^\d{4}-(0[1-9]|1[0-2])-[0-3]\d([T ]\d\d:\d\d[\d:.]*(Z|[+-][\d:]+)?(\[[^\]]+\])*)?$/;

/**
 * Returns a digest of a user that stays the same when their token is refreshed, and when they are passed on
 * as JSON. Digests are stored, so a change to this function refuses the repeats of stored requests.
 */
export function userDigestOf(user: object): string {
  // An entity of an ORM may refer to itself, so each object is visited once.
  const digests = new Map<object, string>();

  const textOf = (given: unknown): string | undefined => {
    const value = hasToJson(given) ? given.toJSON() : given;
    if (value === null || (typeof value === 'string' && isoDate.test(value))) return undefined;
    if (typeof value === 'bigint') return String(value);
    if (typeof value !== 'object') return JSON.stringify(value);

    if (!digests.has(given as object)) {
      digests.set(given as object, 'cycle');
      const members = membersOf(value, value === user)
        .map(([name, member]) => [name, textOf(member)])
        .filter(([, text]) => text !== undefined);
      digests.set(given as object, hash('sha256', JSON.stringify(members), 'base64url'));
    }
    return digests.get(given as object);
  };

  return textOf(user) ?? '';
}

function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return (
    typeof value === 'object' && value !== null && 'toJSON' in value && typeof value.toJSON === 'function'
  );
}

function membersOf(value: object, isUser: boolean): [string, unknown][] {
  const isCollection = value instanceof Set || value instanceof Map;
  const members = Object.entries(isCollection ? [...value] : value);
  // The getters of other objects are not read, because each may return a new object with more of them.
  if (isUser) members.push(...gettersOf(value));
  return members.filter(([name]) => !refreshedClaims.has(name)).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Reads the getters of an instance's classes, which may be the only way to its private fields. */
function* gettersOf(instance: object): Generator<[string, unknown]> {
  let prototype = Object.getPrototypeOf(instance);
  for (
    ;
    prototype !== null && prototype !== Object.prototype;
    prototype = Object.getPrototypeOf(prototype)
  ) {
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      try {
        if (get !== undefined) yield [name, get.call(instance)];
      } catch {
        // A getter may refuse, as that of a relation which an ORM has not loaded does.
      }
    }
  }
}
