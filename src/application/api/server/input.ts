import {
  type FieldProblem,
  type Schema,
  type Validated,
  validateJson,
} from '../../../foundation/schema/index.ts';
import type { EndpointRequest } from '../../service/index.ts';
import type { Binding } from '../contract.ts';
import { choicesOf, jsonSchemaOf } from '../openapi/json-schema.ts';
import { exactParameter, textOf, urlReader } from '../url.ts';
import type { OperationRequest } from './exchange.ts';
import { QuerySpellings } from './query-spellings.ts';

type Request = Pick<EndpointRequest, 'params' | 'query' | 'body'>;

export interface ValidRequest {
  readonly input: unknown;
  /** What identifies the request for an idempotency key, as JSON. */
  readonly sent: unknown;
  /** The declared cookies as they were sent. They tell anonymous visitors with the same key apart. */
  readonly sentCookies: unknown;
  /** The request, with its declared headers and cookies replaced by the output of their schemas. */
  readonly request: OperationRequest;
  readonly problems?: undefined;
}

type Checked = ValidRequest | { readonly problems: readonly FieldProblem[] };

/** Returns a function that validates the input, the headers and the cookies of a request. */
export function requestReader(
  binding: Binding,
): (raw: Request, request: OperationRequest) => Promise<Checked> {
  const { operation } = binding;
  const read = inputReader(binding);
  const spellings = operation.input && !binding.hasBody ? new QuerySpellings(binding) : undefined;
  const parts = (['headers', 'cookies'] as const).flatMap((part) => {
    const schema = operation[part];
    return schema === undefined ? [] : [{ part, schema, read: partReader(schema, part === 'headers') }];
  });

  return async ({ params, query, body }, given) => {
    const raw = { params, query: spellings?.normalize(query) ?? query, body };
    let { sent, input } = await acceptedInput(operation.input, read(raw));
    let request = given;
    let sentCookies: unknown;
    const problems = [...(input.problems ?? spellings?.dropped(raw, input.value) ?? [])];

    for (const { part, schema, read } of parts) {
      const { readings, isDeclared } = read(given[part]);
      const { input: texts } = await acceptedInput(schema, readings);
      if (texts.problems !== undefined) {
        problems.push(...texts.problems.map((each) => ({ ...each, field: `${part}.${each.field}` })));
        continue;
      }
      request = { ...request, [part]: { ...given[part], ...(texts.value as object) } };
      if (part === 'headers' && isDeclared) sent = [sent, readings[0]];
      if (part === 'cookies') sentCookies = isDeclared ? readings[0] : texts.value;
    }
    return input.problems || problems.length > 0
      ? { problems }
      : { input: input.value, sent, sentCookies, request };
  };
}

type Texts = Readonly<Record<string, string | readonly string[] | undefined>>;

/** The schema sees only the headers or cookies that it names, because every request has others too. */
function partReader(schema: Schema, ignoresCase: boolean) {
  const root = jsonSchemaOf(schema, 'input');
  const names = root && choicesOf(root, root).flatMap(({ properties = {} }) => Object.keys(properties));
  const read = urlReader(schema, false);
  return (texts: Texts) => {
    const entries = (names ?? Object.keys(texts)).map((name) => {
      return [name, texts[ignoresCase ? name.toLowerCase() : name]];
    });
    const present = Object.fromEntries(entries.filter(([, text]) => text !== undefined));
    return { readings: read(present), isDeclared: names !== undefined };
  };
}

/** Assembles an input as JSON from the path, and the query or the body: once for each branch of a union. */
type InputReader = (request: Request) => readonly unknown[];

function inputReader(binding: Binding): InputReader {
  const { params, hasBody, operation } = binding;
  if (operation.input === undefined) return () => [undefined];
  if (hasBody && params.length === 0) return ({ body }) => [body];
  const read = urlReader(operation.input, hasBody);
  return (request) => {
    const { body = {} } = hasBody ? request : {};
    if (typeof body !== 'object' || body === null || Array.isArray(body)) return [body];

    const exact = exactFieldsOf(request);
    if (hasBody) {
      // The URL supplies only the fields of the path, because the body may be signed.
      const readings = exact
        ? [Object.fromEntries(params.map((name) => [name, exact[name]]))]
        : read(request.params);
      return readings.map((fields) => ({ ...body, ...fields }));
    }

    if (exact === undefined) return read({ ...request.query, ...request.params });
    const covered = new Set([exactParameter, ...Object.keys(exact).map(textOf)]);
    const others = Object.entries(request.query).filter(([name]) => !covered.has(name));
    if (others.length === 0) return [exact];
    return read(Object.fromEntries(others)).map((fields) => ({ ...fields, ...exact }));
  };
}

/** The fields must agree with the path, on which the gateway and hooks may have based a decision. */
function exactFieldsOf({ query, params }: Request): Record<string, unknown> | undefined {
  const text = query[exactParameter];
  if (typeof text !== 'string') return undefined;
  try {
    const fields = JSON.parse(text);
    const agrees = Object.entries(params).every(([name, segment]) => textOf(fields[name]) === segment);
    return agrees && typeof fields === 'object' && fields !== null ? fields : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the first candidate input that the schema accepts, or else the one with the fewest problems. */
async function acceptedInput(
  schema: Schema | undefined,
  readings: readonly unknown[],
): Promise<{ readonly sent: unknown; readonly input: Validated<unknown> }> {
  let best: { sent: unknown; input: Validated<unknown> } = { sent: undefined, input: { value: undefined } };
  if (schema === undefined) return best;
  for (const sent of readings) {
    const input = await validateJson(schema, sent);
    if (input.problems === undefined) return { sent, input };
    if (input.problems.length < (best.input.problems?.length ?? Infinity)) best = { sent, input };
  }
  return best;
}
