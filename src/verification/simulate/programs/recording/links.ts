import type { CallReply } from '../../calls/call.ts';
import {
  fieldNamesInJsonPath,
  type JsonLeaf,
  jsonLeavesOf,
  splitIntoSingularWords,
} from '../../calls/values.ts';
import type { RecordedHttpExchange } from './har.ts';

// A recording was made on another database, where order 57 may be order 1 here. So each id or token in a
// request is traced to the response that it came from, and is replaced by what that response holds now.

/** A value in the response to a recorded request. */
export interface RecordedResponseValue extends JsonLeaf {
  readonly index: number;
}

const identifying =
  /^(id|uuid|pk|slug|token|code|key|ref|reference|number|version|etag|cursor|location|csrf)$/;
/** Field names that refer to another record without saying "id", such as `owner`. */
const party = /^(from|to|source|target|sender|recipient|owner|assignee|parent|author|match)$/;
const pageTag = /<(?:input|meta)\b[^>]*>/gi;

/** Whether a value looks so random that all its occurrences can be assumed to be the same id or token. */
export const looksRandom = (value: unknown): value is string =>
  typeof value === 'string' && /^(?!\d{4}-\d\d-)(?=.*[\dA-Z])[^\s@]{16,}$/.test(value);

/** Strips a prefix such as `Bearer `, which some servers include in the token that they issue. */
const withoutScheme = (value: unknown): unknown =>
  typeof value === 'string' ? value.replace(/^(Bearer|Token|JWT) (?=\S+$)/, '') : value;

/** The values that a client may take from a response: from its body, cookies, headers and HTML forms. */
export function extractResponseValues({ body, cookies, headers = {} }: CallReply): JsonLeaf[] {
  const tags = typeof body === 'string' ? (body.match(pageTag) ?? []) : [];
  const fields = tags.map((tag) => [
    /\bname=["']?([^"'\s>]*)/.exec(tag)?.[1],
    /\b(?:value|content)=["']?([^"'\s>]*)/.exec(tag)?.[1],
  ]);

  // After a creation, the last part of `Location` that has a digit is usually the new id.
  const location = headers.location?.split(/[/?&=]/).findLast((part) => /^[^:]*\d[^:]*$/.test(part));
  const id = typeof body === 'string' && /^\S{1,2000}$/.test(body) ? body : undefined;

  const data = typeof body === 'string' ? { id, ...Object.fromEntries(fields) } : body;
  const leaves = jsonLeavesOf({ body: data, cookies, headers: { ...headers, location } });
  return leaves.map(({ path, value }) => ({ path, value: withoutScheme(value) }));
}

/** Finds the responses that the values of recorded requests came from. */
export class RecordedResponseValueIndex {
  readonly #exchanges: readonly RecordedHttpExchange[];
  readonly #byValue: ReadonlyMap<string, RecordedResponseValue[]>;

  constructor(exchanges: readonly RecordedHttpExchange[]) {
    this.#exchanges = exchanges;
    const all = exchanges.flatMap(({ reply }, index) =>
      extractResponseValues(reply).map((leaf) => ({ ...leaf, index })),
    );
    this.#byValue = Map.groupBy(all, ({ value }) => String(value));
  }

  /** Finds the earlier response that a value in request number `index` came from. `name` is its field. */
  sourceOf(index: number, name: string, value: unknown): RecordedResponseValue | undefined {
    const isScalar = typeof value === 'string' || typeof value === 'number';
    if (!isScalar || value === '') return undefined;

    const wanted = splitIntoSingularWords(name);
    const earlier = this.#byValue.get(String(value))?.filter((each) => each.index < index) ?? [];

    const scored = earlier.map((source) => ({ source, score: this.#score(source, wanted) }));
    const [best] = scored.filter(({ score }) => score > 0).sort((a, b) => b.score - a.score);
    return best?.source;
  }

  /**
   * Scores a response value as the source of a request's value. Small numbers occur everywhere, so the field
   * names decide. A score of zero rules it out.
   */
  #score(source: RecordedResponseValue, wanted: readonly string[]): number {
    const { method, path } = (this.#exchanges[source.index] as RecordedHttpExchange).request;
    const [field = '', parent = ''] = fieldNamesInJsonPath(source).reverse();
    const words = splitIntoSingularWords(field);

    // The subject is what the value belongs to: `order` for `orderId`, for `order.id`, or for `id` of /order.
    const isNested = !/^(body|data|items|results|rows|headers)$/.test(parent);
    const collection = path.split('/').findLast((segment) => /^\D+$/.test(segment)) ?? '';
    const owner = isNested ? parent : collection;
    const subject = words.length > 1 ? words : splitIntoSingularWords(owner);

    const last = wanted.at(-1) ?? '';
    const isReference = identifying.test(last) || party.test(last) || subject.includes(last);
    const isIdentifier = identifying.test(words.at(-1) ?? '') || parent === 'cookies';
    const isVersionMismatch = (last === 'version') !== (words.at(-1) === 'version');
    const isLongText = typeof source.value === 'string' && source.value.length >= 8;

    const fits = isIdentifier && (isReference || isLongText) && !isVersionMismatch;
    if (!fits && !looksRandom(source.value)) return 0;

    const isSameSubject = subject.some((word) => !identifying.test(word) && wanted.includes(word));
    const isInList = source.path.some((key) => typeof key === 'number');

    let score = 1;
    if (isSameSubject) score += 8;
    if (!isInList) score += 4;
    if (words.at(-1) === last) score += 2;
    if (method === 'POST') score += 1;
    return score;
  }
}

/** Returns the value that the new response has in place of a recorded one. */
export function replayedValueFor(source: RecordedResponseValue, reply: CallReply): unknown {
  const alike = extractResponseValues(reply).filter(
    (leaf) => fieldNamesInJsonPath(leaf).join() === fieldNamesInJsonPath(source).join(),
  );
  const sameValue = alike.find(({ value }) => value === source.value);
  const samePosition = alike.find(({ path }) => path.join() === source.path.join());

  // If a list is shorter than in the recording, its last item is used instead.
  return (sameValue ?? samePosition ?? alike.at(-1))?.value;
}
