const causesMax = 5;
const objectCharsMax = 500;

type Thrown = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Thrown => typeof value === 'object' && value !== null;

/** Describes whatever was thrown in one line: the message and those of its causes, outermost first. */
export function describeError(error: unknown): string {
  const parts: string[] = [];
  let current: unknown = error;
  for (let depth = 0; depth < causesMax && current !== undefined && current !== null; depth++) {
    const text = textOf(current);
    // A cause's message is skipped if the previous message already contains it.
    if (text !== '' && parts.at(-1)?.includes(text) !== true) parts.push(text);
    current = isObject(current) ? current.cause : undefined;
  }
  return parts.map((part, index) => (index < parts.length - 1 ? part.replace(/\.$/, '') : part)).join(': ');
}

/** The stack of an error, followed by those of its causes. It is undefined if none of them has one. */
export function stackOf(error: unknown): string | undefined {
  const chain = new Set([error]);
  for (const each of chain) {
    if (!isObject(each)) continue;
    for (const cause of [each.cause, ...(each instanceof AggregateError ? each.errors : [])]) {
      if (cause !== undefined && cause !== null && chain.size < causesMax) chain.add(cause);
    }
  }
  const own = (each: unknown) =>
    isObject(each) && typeof each.stack === 'string' ? each.stack : undefined;
  if (![...chain].some(own)) return undefined;
  return [...chain].map((each) => own(each) ?? textOf(each)).join('\nCaused by: ');
}

function textOf(thrown: unknown): string {
  if (thrown instanceof Error) return messageOf(thrown);
  if (!isObject(thrown)) return String(thrown);
  // A GraphQL client throws a list of errors.
  if (Array.isArray(thrown)) {
    const items = thrown.slice(0, causesMax).map((each) => (Array.isArray(each) ? '[...]' : textOf(each)));
    return items.join(', ');
  }
  // A Response's URL is left out, because it may hold a token. The type is detected by its tag, because
  // referring to the global `Response` would load all of fetch.
  if (Reflect.get(thrown, Symbol.toStringTag) === 'Response') return `HTTP status ${thrown.status}`;
  // Some SDKs throw the body of a response, which may have the details under `error`.
  const { message, code } = isObject(thrown.error) && !('message' in thrown) ? thrown.error : thrown;
  if (typeof message === 'string' && message !== '') {
    return typeof code === 'string' || typeof code === 'number' ? `${message} (${code})` : message;
  }
  if (typeof thrown.toString === 'function' && String(thrown) !== '[object Object]') return String(thrown);
  // Nested objects are left out: they may be circular, or hold a request with its credentials.
  const fields = Object.entries(thrown).map(([name, value]) => {
    if (/authorization|cookie|key|password|secret|ticket|token/i.test(name)) return [name, '[redacted]'];
    return [name, isObject(value) ? '[...]' : typeof value === 'bigint' ? String(value) : value];
  });
  return JSON.stringify(Object.fromEntries(fields)).slice(0, objectCharsMax);
}

function messageOf(error: Error): string {
  // Node reports a failed connection to a name with several addresses as an AggregateError without text.
  if (error.message !== '') return String(error.message);
  if (error instanceof AggregateError) return error.errors.map((inner) => describeError(inner)).join(', ');
  return (error as { code?: string }).code ?? error.name;
}
