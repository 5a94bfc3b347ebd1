import type { EndpointRequest } from '../service/index.ts';
import type { Binding } from './contract.ts';
import { type JsonSchema, jsonSchemaOf, resolve } from './json-schema.ts';

/** Returns a function that assembles the input of an operation from the path, and the query or the body. */
export function inputReader({
  params,
  hasBody,
  operation,
}: Binding): (request: EndpointRequest) => unknown {
  if (operation.input === undefined) return () => undefined;
  if (hasBody && params.length === 0) return ({ body }) => body;
  const root = jsonSchemaOf(operation.input, 'input') ?? {};
  const properties = new Map(Object.entries(resolve(root, root).properties ?? {}));
  return (request) => {
    const { body = {} } = hasBody ? request : {};
    if (typeof body !== 'object' || body === null || Array.isArray(body)) return body;
    const texts = Object.entries({ ...(hasBody ? {} : request.query), ...request.params });
    const fields = texts.map(([name, text]) => [name, convert(text, properties.get(name) ?? {}, root)]);
    return { ...body, ...Object.fromEntries(fields) };
  };
}

/** A URL holds only text. Text that does not fit the schema's type is left for the validation to report. */
function convert(text: string | readonly string[], schema: JsonSchema, root: JsonSchema): unknown {
  const resolved = resolve(schema, root);
  const choices = (resolved.anyOf ?? resolved.oneOf ?? [resolved]).map((each) => resolve(each, root));
  const list = choices.find(({ type }) => type === 'array');
  if (list !== undefined) return [text].flat().map((item) => convert(item, list.items ?? {}, {}));
  const types = choices.flatMap(({ type, enum: values = [] }) => type ?? values.map((each) => typeof each));
  if (typeof text !== 'string' || types.length === 0 || types.includes('string')) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
