import { unescape as unescapeUri } from 'node:querystring';
import type {
  CallableOperation,
  CallGenerationContext,
  CallReply,
  SimulatedCall,
  SimulatedCallSource,
} from '../../calls/call.ts';
import { fieldNamesInJsonPath, isRecord, jsonLeavesOf } from '../../calls/values.ts';
import { limits } from '../limits.ts';
import { sendRequest } from '../request.ts';
import { type RecordedHttpExchange, readHar } from './har.ts';
import { looksRandom, RecordedResponseValueIndex, replayedValueFor } from './links.ts';
import { createRedactor } from './secrets.ts';

const tokenField = /^((access|auth)_?)?token$|^jwt$/i;

/** A recorded request whose path has been split into a route pattern and the ids in it. */
interface RecordedRequest extends RecordedHttpExchange {
  readonly operation: CallableOperation;
  /** For each path parameter: its recorded value, and the segment before it, such as `orders`. */
  readonly ids: ReadonlyMap<string, { readonly value: string; readonly collection: string }>;
}

/** Repeats the requests of a HAR file, with the ids, tokens and cookies of the new responses. */
export class RecordedCallSource implements SimulatedCallSource {
  readonly isScript = true;
  readonly toleratesServerErrors = true;
  readonly redact: (text: string) => string;
  readonly #operations = new Map<string, CallableOperation>();
  readonly #requests: readonly RecordedRequest[];
  readonly #links: RecordedResponseValueIndex;
  /** Whether the recording has no cookies and no `Authorization`, which Chrome strips by default. */
  readonly #isSanitized: boolean;

  constructor(file: string, service: string) {
    const exchanges = readHar(file);
    this.redact = createRedactor(exchanges);
    this.#links = new RecordedResponseValueIndex(exchanges);
    this.#requests = exchanges.map((exchange, index) => this.#read(exchange, index, service));
    this.#isSanitized = exchanges.every(
      ({ request }) =>
        request.headers.authorization === undefined && Object.keys(request.cookies).length === 0,
    );
  }

  get operations(): CallableOperation[] {
    return [...this.#operations.values()];
  }

  async propose({ history }: Pick<CallGenerationContext, 'history'>): Promise<SimulatedCall[]> {
    const next = history.length;
    if (next >= this.#requests.length) return [];

    // Only writes are raced, because a browser makes many reads and those cannot corrupt tables.
    const writes = [...this.#requests.keys()].filter(
      (index) => this.#requests[index]?.request.method !== 'GET',
    );
    const later = writes.filter((index) => index > next).slice(0, limits.rivalWrites);
    const earlier = writes.filter((index) => index < next).slice(-limits.rivalWrites);

    const replies = history.map(({ reply }) => reply);
    return [next, ...later, ...earlier].flatMap((index) => this.#callAt(index, replies) ?? []);
  }

  #read(exchange: RecordedHttpExchange, index: number, service: string): RecordedRequest {
    const { method, path } = exchange.request;
    const ids = new Map<string, { value: string; collection: string }>();

    const pattern = path.split('/').map((segment, position, segments) => {
      const value = unescapeUri(segment);
      const collection = segments[position - 1] ?? '';

      const isIssued = this.#links.sourceOf(index, `${collection} id`, value) !== undefined;
      const looksLikeId = /^\d+$/.test(value) || (looksRandom(value) && /\d/.test(value));
      if (!isIssued && !looksLikeId) return segment;

      const parameter = ids.size === 0 ? 'id' : `id${ids.size + 1}`;
      ids.set(parameter, { value, collection });
      return `:${parameter}`;
    });

    const name = `${method} ${pattern.join('/')}`;
    const operation = this.#operations.get(name) ?? operationOf(service, method, pattern.join('/'));
    this.#operations.set(name, operation);
    return { ...exchange, operation, ids };
  }

  /** Returns undefined if the request needs a response that has not come yet. */
  #callAt(index: number, replies: readonly CallReply[]): SimulatedCall | undefined {
    const { request, operation, ids, reply } = this.#requests[index] as RecordedRequest;
    let isEarly = false;

    // Replaces each recorded id or token in a value by its counterpart in the new responses.
    const carry = (value: unknown, name: string): unknown => {
      if (Array.isArray(value)) return value.map((item) => carry(item, name));
      if (isRecord(value))
        return mapValues(value, (item, key) => carry(item, key === 'id' ? `${name} id` : key));

      const source = this.#links.sourceOf(index, name, value);
      if (source === undefined) {
        if (typeof value !== 'string') return value;

        // A token may be part of a longer text, such as `Bearer …`.
        const carryPart = (part: string): string => (part === value ? part : String(carry(part, '')));
        return value.replaceAll(/(?<=^\w+ )\S{8,}$|[\w.-]{16,}/g, carryPart);
      }

      const actual = replies[source.index];
      isEarly ||= actual === undefined;
      const counterpart = (actual && replayedValueFor(source, actual)) ?? value;
      return typeof value === 'number' ? Number(counterpart) : String(counterpart);
    };

    const input = mapValues(Object.fromEntries(ids), ({ value, collection }) =>
      carry(value, `${collection} id`),
    );
    if (Object.keys(request.query).length > 0) input.query = carry(request.query, request.path);
    if (request.body !== undefined) input.body = carry(request.body, request.path);

    const headers = mapValues(request.headers, (value, name) =>
      name === 'host' ? value : String(carry(value, name)),
    );

    const earlier = replies.slice(0, index);
    const jar: Record<string, string> = Object.assign({}, ...earlier.map(({ cookies }) => cookies));
    const cookies = mapValues(request.cookies, (value, name) => {
      const isIssued = this.#links.sourceOf(index, `${name} token`, value) !== undefined;
      return isIssued ? String(carry(value, `${name} token`)) : (jar[name] ?? value);
    });
    if (isEarly) return undefined;

    const wasSignedIn = this.#isSanitized && reply.status !== 401;
    const credentials = wasSignedIn ? { cookies: jar, token: latestToken(earlier) } : { cookies };
    return { operation, input, caller: { name: 'recorded', headers, ...credentials } };
  }
}

function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  change: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]));
}

function latestToken(replies: readonly CallReply[]): string | undefined {
  const found = jsonLeavesOf(replies.map(({ body }) => body)).findLast((leaf) =>
    tokenField.test(fieldNamesInJsonPath(leaf).at(-1) ?? ''),
  );
  return typeof found?.value === 'string' ? found.value.replace(/^Bearer /, '') : undefined;
}

function operationOf(service: string, method: string, pattern: string): CallableOperation {
  const send: CallableOperation['send'] = ({ input, caller }, { address }) => {
    const { query = {}, body, ...ids } = Object(input);
    const path = pattern.replaceAll(/(?<=\/):(id\d*)/g, (_, name) => encodeURIComponent(ids[name]));

    const headers = { ...caller?.headers };
    if (caller?.token) headers.authorization = `Bearer ${caller.token}`;

    return sendRequest(address(service), {
      method,
      path,
      query,
      body,
      headers,
      cookies: caller?.cookies ?? {},
    });
  };

  return { name: `${method} ${pattern}`, service, method, send };
}
