import {
  describeProblems,
  differenceOf,
  encodeInput,
  type FieldProblem,
  type Schema,
  toJson,
  validateJson,
} from '../../foundation/schema/index.ts';
import { type Binding, reservedPaths } from './contract.ts';
import { InvalidInput } from './errors.ts';
import { acceptedInput, type InputReader, inputReader } from './input.ts';

interface Encoded {
  /** The path with its query. */
  readonly path: string;
  readonly json?: unknown;
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns a function that writes the input of an operation as a request. It reads the request back as the
 * service will, and rejects with `InvalidInput` if the handler would get another value.
 */
export function requestWriter(
  binding: Binding,
  bindings: readonly Binding[],
): (input: unknown) => Encoded | Promise<Encoded> {
  const { path, params, hasBody, operation } = binding;
  const schema = operation.input;
  if (schema === undefined) return () => ({ path });
  const rivals = bindings.filter((other) => other !== binding && other.method === binding.method);
  let read: InputReader | undefined;
  const toUrl = async (json: unknown): Promise<Encoded> => {
    read ??= inputReader(binding);
    const fields = (json ?? {}) as Fields;
    const texts = Object.fromEntries(params.map((name) => [name, textOf(fields[name] ?? '')]));
    const rest = Object.fromEntries(Object.entries(fields).filter(([name]) => !params.includes(name)));
    const filled = fill(binding, texts, rivals);
    const query = hasBody ? {} : queryOf(rest, read);
    const problems = await changesOf(schema, fields, read({ params: texts, query, body: rest }));
    if (problems.length > 0) throw invalid(problems);
    return hasBody ? { path: filled, json: rest } : { path: filled + searchOf(query) };
  };
  const write = hasBody && params.length === 0 ? (json: unknown) => ({ path, json }) : toUrl;
  return (input) => {
    const { json, problems } = toJson(input);
    if (problems.length === 0) return write(json);
    // The schema may not read the fields in question, as with an entity that has methods.
    return encodeInput(schema, input).then((encoded) => {
      if (encoded.problems !== undefined) throw invalid(problems);
      return write(encoded.json);
    });
  };
}

const invalid = (problems: readonly FieldProblem[]): InvalidInput =>
  new InvalidInput(`Invalid input: ${describeProblems(problems)}`, problems);

/** A URL cannot hold half of a surrogate pair. */
const textOf = (value: unknown): string =>
  typeof value === 'string' ? value.toWellFormed() : JSON.stringify(value);

function fill(
  { method, path: template }: Binding,
  texts: Readonly<Record<string, string>>,
  rivals: readonly Binding[],
): string {
  const names = template.split('/');
  const refuse = (index: number, why: string): never => {
    const field = names[index]?.slice(1) ?? '';
    throw invalid([{ field, message: `cannot be "${texts[field]}", because ${why}` }]);
  };
  const segments = names.map((name, index) => {
    if (!name.startsWith(':')) return name;
    const text = texts[name.slice(1)] ?? '';
    return /^\.{0,2}$/.test(text) ? refuse(index, 'it is a segment of the path') : encodeURIComponent(text);
  });
  const path = segments.join('/');
  if (reservedPaths.test(path) && (method === 'GET' || segments.length > 2))
    refuse(1, `${path} is reserved`);
  for (const rival of rivals) {
    const others = rival.path.split('/');
    if (others.length !== segments.length) continue;
    if (!others.every((other, index) => other.startsWith(':') || other === segments[index])) continue;
    // A router prefers a fixed segment to a parameter, from left to right.
    const index = others.findIndex((other, at) => other.startsWith(':') !== names[at]?.startsWith(':'));
    if (names[index]?.startsWith(':')) refuse(index, `${path} is the route of ${rival.name}`);
  }
  return path;
}

type Query = Readonly<Record<string, string | readonly string[]>>;

/** An empty list is an empty parameter where the service reads that as one, and otherwise no parameter. */
function queryOf(fields: Fields, read: InputReader): Query {
  const entries = Object.entries(fields).flatMap(([name, value]) => {
    const texts = [value].flat().map(textOf);
    if (texts.length > 0) return [[name.toWellFormed(), texts.length === 1 ? texts[0] : texts]];
    const readings = read({ params: {}, query: { [name]: '' }, body: {} }) as Fields[];
    return readings.some((each) => !differenceOf([], each[name], false)) ? [[name, '']] : [];
  });
  return Object.fromEntries(entries);
}

const searchOf = (query: Query): string => {
  const pairs = Object.entries(query).flatMap(([name, texts]) =>
    [texts].flat().map((text) => [name, text]),
  );
  return pairs.length === 0 ? '' : `?${new URLSearchParams(pairs as [string, string][])}`;
};

async function changesOf(
  schema: Schema,
  json: unknown,
  readings: readonly unknown[],
): Promise<readonly FieldProblem[]> {
  if (readings.length === 1 && differenceOf(json, readings[0], false) === undefined) return [];
  const meant = await validateJson(schema, json);
  if (meant.problems !== undefined) return meant.problems;
  const { sent, input } = await acceptedInput(schema, readings);
  const inJson = differenceOf(json, sent, false);
  // The schema may yield the same for both, through a default or by ignoring the field.
  const path =
    inJson && input.problems === undefined ? differenceOf(meant.value, input.value, false) : inJson;
  const message = 'has a value that a URL cannot represent: send it in the body of a POST';
  return path === undefined ? [] : [{ field: String(path[0] ?? ''), message }];
}
