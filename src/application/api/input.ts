import { type Schema, type Validated, validateJson } from '../../foundation/schema/index.ts';
import type { EndpointRequest } from '../service/index.ts';
import type { Binding } from './contract.ts';
import { choicesOf, type JsonSchema, jsonSchemaOf, listOf, typesOf } from './json-schema.ts';

type Request = Pick<EndpointRequest, 'params' | 'query' | 'body'>;

/** Assembles an input as JSON from the path, and the query or the body: once for each branch of a union. */
export type InputReader = (request: Request) => readonly unknown[];

export function inputReader({ params, hasBody, operation }: Binding): InputReader {
  if (operation.input === undefined) return () => [undefined];
  if (hasBody && params.length === 0) return ({ body }) => [body];
  const root = jsonSchemaOf(operation.input, 'input') ?? {};
  const branches = choicesOf(root, root).map(({ properties = {}, required = [], additionalProperties }) => {
    const converters = new Map(
      Object.entries(properties).map(([name, each]) => [name, converter(each, root)]),
    );
    const other = converter(
      typeof additionalProperties === 'object' ? { ...additionalProperties } : {},
      root,
    );
    // An empty list has no parameters.
    const lists = hasBody ? [] : required.filter((name) => listOf(properties[name] ?? {}, root));
    return (texts: Request['query']) => [
      ...lists.map((name) => [name, []]),
      ...Object.entries(texts).map(([name, text]) => [name, (converters.get(name) ?? other)(text)]),
    ];
  });
  return (request) => {
    const { body = {} } = hasBody ? request : {};
    if (typeof body !== 'object' || body === null || Array.isArray(body)) return [body];
    const texts = { ...(hasBody ? {} : request.query), ...request.params };
    return branches.map((fieldsOf) => ({ ...body, ...Object.fromEntries(fieldsOf(texts)) }));
  };
}

/** Returns the first reading that the schema accepts, or else the one with the fewest problems. */
export async function acceptedInput(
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

type Text = string | readonly string[];

/** A URL holds only text. Text that does not fit the schema's type is left for the validation to report. */
function converter(schema: JsonSchema, root: JsonSchema): (text: Text) => unknown {
  const types = typesOf(schema, root);
  const list = listOf(schema, root);
  if (list === undefined) return (text) => (typeof text === 'string' ? parse(text, types) : text);
  const first = (list.prefixItems ?? []).map((item) => typesOf(item, root));
  const rest = typesOf(list.items || {}, root);
  const mayBeText = takesText(first[0] ?? rest);
  return (text) => {
    if (text === '' && !mayBeText) return [];
    if (text === 'null' && !mayBeText && types.includes('null')) return null;
    return [text].flat().map((item, index) => parse(item, first[index] ?? rest));
  };
}

const takesText = (types: readonly string[]): boolean => types.includes('string') || types.includes('any');

function parse(text: string, types: readonly string[]): unknown {
  if (takesText(types)) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Whether a query writes the empty list of this field as `name=`. Otherwise that is one empty string. */
export function hasEmptyForm(schema: JsonSchema, root: JsonSchema): boolean {
  const empty = converter(schema, root)('');
  return Array.isArray(empty) && empty.length === 0;
}
