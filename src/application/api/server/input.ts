import {
  type FieldProblem,
  markAsTransformed,
  type Schema,
  type ValidationResult,
  validateJson,
} from '../../../foundation/schema/index.ts';
import { must } from '../../../foundation/std/index.ts';
import { type EndpointRequest, wantsEnvelope } from '../../service/index.ts';
import type { Binding } from '../contract.ts';
import {
  arraySchemaOf,
  type JsonSchema,
  schemaAlternativesOf,
  schemaFieldsOf,
} from '../openapi/json-schema.ts';
import { textInputSchemaOf } from '../preprocess.ts';
import { createUrlParameterParser, jsonInputQueryParameterName, toUrlParameterText } from '../url.ts';
import { refuseAmbiguousAmounts } from './ambiguous-amounts.ts';
import type { OperationRequest } from './exchange.ts';
import type { FormBody } from './form.ts';
import { FormInputConverter, withFileHashes } from './form-input.ts';
import { QueryFieldNotationParser } from './query-notations.ts';

type Request = Pick<EndpointRequest, 'params' | 'query' | 'body'>;

export interface ValidatedRequest {
  readonly input: unknown;
  /** The request data, as JSON, that is compared when two requests have the same idempotency key. */
  readonly sent: unknown;
  /** The declared cookies as sent. They distinguish anonymous callers that use the same idempotency key. */
  readonly sentCookies: unknown;
  /** The request, with its declared headers and cookies replaced by the output of their schemas. */
  readonly request: OperationRequest;
  readonly problems?: undefined;
}

type Checked = ValidatedRequest | { readonly problems: readonly FieldProblem[] };

/** Returns a function that validates the input, the headers and the cookies of a request. */
export function createRequestValidator(
  binding: Binding,
): (raw: Request, request: OperationRequest, form?: FormBody) => Promise<Checked> {
  refuseAmbiguousAmounts(binding);

  const { operation } = binding;
  const readInput = validatingReader(binding);
  const parts = (['headers', 'cookies'] as const).flatMap((part) => {
    const schema = operation[part];
    return schema === undefined ? [] : [{ part, schema, read: partReader(schema, part === 'headers') }];
  });

  return async (raw, given, form) => {
    let { sent, input, dropped } = await readInput(raw, given, form);
    if (input.problems === undefined) markAsTransformed(operation.input, input.value, sent);

    let request = given;
    let sentCookies: unknown;
    const problems = [...(input.problems ?? dropped ?? [])];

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

    if (input.problems || problems.length > 0) return { problems };
    return { input: input.value, sent, sentCookies, request };
  };
}

interface Accepted {
  readonly sent: unknown;
  readonly input: ValidationResult<unknown>;
  /** Fields that were sent in an unsupported notation, and that the schema has therefore ignored. */
  readonly dropped?: readonly FieldProblem[] | undefined;
}

function validatingReader(
  binding: Binding,
): (raw: Request, request: OperationRequest, form: FormBody | undefined) => Promise<Accepted> {
  const { method, hasBody, operation } = binding;
  const { input: schema } = operation;
  const read = inputReader(binding);
  const isJsonBody = hasBody && !operation.form;
  if (schema === undefined || isJsonBody) return (raw) => acceptedInput(schema, read(raw));

  const notations = new QueryFieldNotationParser(binding);
  const readForm = formReader(binding, notations);
  if (hasBody) return (raw, _, form) => readForm(raw, must(form, 'the body of a form'));

  const readTypedCall = inputReader(binding, { splitsLists: false });
  return async ({ params, query: given, body }, { headers }) => {
    // Only a GET is read as a search form: for a DELETE, dropping a blank filter could delete everything. A
    // typed client sends no blanks or checkboxes, so its query is taken literally.
    const isLiteral = wantsEnvelope(headers) || given[jsonInputQueryParameterName] !== undefined;
    const mayBeForm = method === 'GET' && (operation.form || Object.keys(given).length > 0);
    if (mayBeForm && !isLiteral)
      return readForm({ params, query: given, body }, { texts: given, files: [] });

    const raw = { params, query: notations.normalize(given), body };
    const { sent, input } = await acceptedInput(schema, isLiteral ? readTypedCall(raw) : read(raw));
    return { sent, input, dropped: input.problems ? undefined : notations.dropped(raw, input.value) };
  };
}

function formReader(
  binding: Binding,
  notations: QueryFieldNotationParser,
): (raw: Request, form: FormBody) => Promise<Accepted> {
  const forms = new FormInputConverter(binding);
  const withPathParameters = inputReader({ ...binding, hasBody: true });

  return async ({ params, query }, form) => {
    const readings = forms.readings(form);
    const placed = readings.filter(({ problems }) => problems.length === 0);
    const problems = readings.find((each) => !placed.includes(each))?.problems;
    if (problems !== undefined && placed.length === 0) return { sent: undefined, input: { problems } };

    const candidates = new Map(
      placed.flatMap((reading) =>
        withPathParameters({ params, query, body: reading.fields }).map((each) => [each, reading] as const),
      ),
    );
    const { sent, input } = await acceptedInput(binding.operation.input, [...candidates.keys()]);
    if (input.problems !== undefined) return { sent, input: { problems: problems ?? input.problems } };

    const dropped = [
      ...notations.droppedNames(forms.undeclaredNames(form), input.value),
      ...forms.droppedByUnion(must(candidates.get(sent), 'the accepted reading'), input.value),
    ];
    return { sent: withFileHashes(sent, form.files), input, dropped };
  };
}

type Texts = Readonly<Record<string, string | readonly string[] | undefined>>;

/**
 * The schema sees only the headers or cookies that it names, because every request also has undeclared ones.
 */
function partReader(schema: Schema, ignoresCase: boolean) {
  const root = textInputSchemaOf(schema);
  const names =
    root && schemaAlternativesOf(root, root).flatMap(({ properties = {} }) => Object.keys(properties));
  const read = createUrlParameterParser(root ?? {}, false);
  return (texts: Texts) => {
    const entries = (names ?? Object.keys(texts)).map((name) => {
      const key = ignoresCase ? name.toLowerCase() : name;
      return [name, texts[key]];
    });
    const present = Object.fromEntries(entries.filter(([, text]) => text !== undefined));
    return { readings: read(present), isDeclared: names !== undefined };
  };
}

/** Assembles candidate inputs from the path and the query or body, one for each branch of a union schema. */
type InputReader = (request: Request) => readonly unknown[];

function inputReader(binding: Binding, { splitsLists = true } = {}): InputReader {
  const { params, hasBody, operation } = binding;
  if (operation.input === undefined) return () => [undefined];
  if (hasBody && params.length === 0) return ({ body }) => [body];

  const root = textInputSchemaOf(operation.input, { splitsLists }) ?? {};
  const read = createUrlParameterParser(root, hasBody);
  const segmentsOf = segmentReader(root, params);

  return (request) => {
    const { body = {} } = hasBody ? request : {};
    const isObject = typeof body === 'object' && body !== null && !Array.isArray(body);
    if (!isObject) return [body];

    const exact = exactFieldsOf(request);
    if (hasBody) {
      // Only the path parameters are taken from the URL. All other fields must come from the body, because it
      // may be signed.
      const readings = exact
        ? [Object.fromEntries(params.map((name) => [name, exact[name]]))]
        : read(segmentsOf(request.params));
      return readings.map((fields) => ({ ...body, ...fields }));
    }

    if (exact === undefined) return read({ ...request.query, ...segmentsOf(request.params) });

    const covered = new Set([jsonInputQueryParameterName, ...Object.keys(exact).map(toUrlParameterText)]);
    const others = Object.entries(request.query).filter(([name]) => !covered.has(name));
    if (others.length === 0) return [exact];

    return read(Object.fromEntries(others)).map((fields) => ({ ...fields, ...exact }));
  };
}

/** Reads the path parameters. A list is written as JSON there, because a segment cannot be repeated. */
function segmentReader(
  root: JsonSchema,
  names: readonly string[],
): (params: Request['params']) => Request['query'] {
  const fields = schemaFieldsOf(root, root);
  const lists = names.filter((name) => arraySchemaOf(fields.get(name)?.schema ?? {}, root));
  if (lists.length === 0) return (params) => params;

  const itemsOf = (text = ''): string | string[] => {
    try {
      return JSON.parse(text).map(toUrlParameterText);
    } catch {
      return text;
    }
  };

  return (params) => ({
    ...params,
    ...Object.fromEntries(lists.map((name) => [name, itemsOf(params[name])])),
  });
}

/**
 * Parses the `_json` query parameter. It is ignored unless it agrees with the path, because the gateway or a
 * hook may have authorized the request by its path.
 */
function exactFieldsOf({ query, params }: Request): Record<string, unknown> | undefined {
  const text = query[jsonInputQueryParameterName];
  if (typeof text !== 'string') return undefined;

  try {
    const fields = JSON.parse(text);
    const agrees = Object.entries(params).every(
      ([name, segment]) => toUrlParameterText(fields[name]) === segment,
    );
    return agrees && typeof fields === 'object' && fields !== null ? fields : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the first candidate input that the schema accepts, or else the one with the fewest problems. */
async function acceptedInput(schema: Schema | undefined, readings: readonly unknown[]): Promise<Accepted> {
  let best: { sent: unknown; input: ValidationResult<unknown> } = {
    sent: undefined,
    input: { value: undefined },
  };
  if (schema === undefined) return best;

  for (const sent of readings) {
    const input = await validateJson(schema, sent);
    if (input.problems === undefined) return { sent, input };

    const fewestProblems = best.input.problems?.length ?? Infinity;
    if (input.problems.length < fewestProblems) best = { sent, input };
  }
  return best;
}
