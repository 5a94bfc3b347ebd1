import type { Schema } from '../../foundation/schema/index.ts';
import { describeError, HoldfastError, keyHeader } from '../../foundation/std/index.ts';
import type { Api, Binding } from './contract.ts';
import { statusOf } from './errors.ts';
import { choicesOf, type JsonSchema, jsonSchemaOf, listOf, resolve, typesOf } from './json-schema.ts';
import { hasEmptyForm } from './url.ts';

export interface OpenApiOptions {
  readonly title?: string | undefined;
  readonly version?: string | undefined;
  /** Includes the operations that need the cluster key. Their paths are unique only within one API. */
  readonly internal?: boolean | undefined;
}

const text = { type: 'string' };
const object = (properties: Record<string, object>, required = Object.keys(properties)): JsonSchema => ({
  type: 'object',
  properties: properties as Record<string, JsonSchema>,
  required,
});
const fields = { type: 'array', items: object({ field: text, message: text }) };
const errorSchema = object({ error: object({ code: text, message: text, fields }, ['code', 'message']) });
const anyError = { $ref: '#/components/schemas/Error' };
const json = (schema: object): object => ({ content: { 'application/json': { schema } } });

const securitySchemes = {
  bearer: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' },
  clusterKey: { type: 'apiKey', in: 'header', name: keyHeader },
};
const securityOf = { none: [], optional: [{}, { bearer: [] }], required: [{ bearer: [] }] };

/** Describes APIs as OpenAPI 3.1. Throws `invalid_argument` if a JSON Schema is missing or routes clash. */
export function openApi(apis: readonly Api[], options: OpenApiOptions = {}): Record<string, unknown> {
  const { title = apis.map(({ name }) => name).join(', '), version = '0.0.0', internal = false } = options;
  const schemas: Record<string, JsonSchema> = { Error: errorSchema };
  const paths: Record<string, Record<string, object>> = {};
  for (const api of apis) {
    for (const binding of api.bindings.filter(({ isPublic }) => isPublic || internal)) {
      const id = `${api.name}.${binding.name}`;
      const [path, method] = [binding.path.replaceAll(/:(\w+)/g, '{$1}'), binding.method.toLowerCase()];
      if (paths[path]?.[method] !== undefined) {
        throw new HoldfastError(
          'invalid_argument',
          `${id} has the route of another API: describe one at a time.`,
        );
      }
      const describe: Describe = (schema, side, part) => component(schemas, `${id}.${part}`, schema, side);
      const operation = { operationId: id, tags: [api.name], ...operationOf(binding, describe) };
      paths[path] = { ...paths[path], [method]: operation };
    }
  }
  return { openapi: '3.1.0', info: { title, version }, paths, components: { schemas, securitySchemes } };
}

type Describe = (schema: Schema, side: 'input' | 'output', part: string) => Component;

interface Component {
  readonly reference: { readonly $ref: string };
  readonly schema: JsonSchema;
  /** Resolves the references in `schema`. */
  readonly root: JsonSchema;
}

/** Adds a schema and its definitions to the components, because references are relative to the document. */
function component(
  schemas: Record<string, JsonSchema>,
  name: string,
  schema: Schema,
  side: 'input' | 'output',
): Component {
  const base = `#/components/schemas/${name}`;
  const nameOf = (definition: string): string => definition.replaceAll(/[^\w.-]/g, '_');
  const rebase = (value: JsonSchema): JsonSchema =>
    JSON.parse(JSON.stringify(value), (key, inner: unknown) => {
      if (key !== '$ref' || typeof inner !== 'string' || !inner.startsWith('#')) return inner;
      return inner.startsWith('#/$defs/') ? `${base}.${nameOf(inner.slice(8))}` : base + inner.slice(1);
    });
  const root = convert(name, schema, side);
  for (const [definition, inner] of Object.entries(root.$defs ?? {})) {
    schemas[`${name}.${nameOf(definition)}`] = rebase(inner);
  }
  const { $schema, $defs, ...own } = resolve(root, root);
  schemas[name] = rebase(own);
  return { reference: { $ref: base }, schema: schemas[name], root: { $defs: schemas } };
}

function convert(name: string, schema: Schema, side: 'input' | 'output'): JsonSchema {
  let why = 'it does not implement Standard JSON Schema. With valibot, wrap it in toStandardJsonSchema().';
  try {
    const converted = jsonSchemaOf(schema, side);
    if (converted !== undefined) return converted;
  } catch (error) {
    why = describeError(error);
  }
  throw new HoldfastError('invalid_argument', `The schema of ${name} cannot be described: ${why}`);
}

function operationOf(binding: Binding, describe: Describe): object {
  const { summary, input, output, errors = {} } = binding.operation;
  const failures = Object.entries(errors).map(([reason, schema]) => {
    const data = describe(schema, 'output', `error.${reason.replaceAll(/[^\w.-]/g, '_')}`).reference;
    const error = object({ code: text, message: text, reason: { ...text, const: reason }, data });
    return { reason, schema: object({ error }) };
  });
  const declared = [...Map.groupBy(failures, ({ reason }) => statusOf(reason))].map(([status, group]) => {
    // Other statuses can also come from a HoldfastError or from the gateway.
    const anyOf = [...group.map(({ schema }) => schema), ...(status === 422 ? [] : [anyError])];
    return [status, { description: group.map(({ reason }) => reason).join(', '), ...json({ anyOf }) }];
  });
  return {
    ...(summary !== undefined && { summary }),
    security: binding.isPublic ? securityOf[binding.auth] : [{ clusterKey: [] }],
    ...(input && requestOf(binding, describe(input, 'input', 'input'))),
    responses: {
      [output ? 200 : 204]: {
        description: 'Success',
        ...(output && json(describe(output, 'output', 'output').reference)),
      },
      ...Object.fromEntries(declared),
      default: { description: 'Any other error', ...json(anyError) },
    },
  };
}

function requestOf({ params, hasBody }: Binding, { reference, schema, root }: Component): object {
  if (hasBody && params.length === 0) return { requestBody: { required: true, ...json(reference) } };
  const branches = choicesOf(schema, root).filter(({ type }) => type !== 'null');
  const anyOf = (schemas: readonly JsonSchema[]): JsonSchema => {
    const distinct = [...new Map(schemas.map((each) => [JSON.stringify(each), each])).values()];
    return distinct.length > 1 ? { anyOf: distinct } : (distinct[0] ?? text);
  };
  const fieldOf = (name: string): JsonSchema =>
    anyOf(branches.map((each) => each.properties?.[name]).filter((each) => each !== undefined));
  const isJson = (field: JsonSchema): boolean =>
    typesOf(field, root).includes('object') && !typesOf(field, root).includes('string');
  const formOf = (field: JsonSchema): object => (isJson(field) ? json(field) : { schema: field });
  const inPath = params.map((name) => ({ name, in: 'path', required: true, ...formOf(fieldOf(name)) }));
  const rests = branches.map(({ properties = {}, required = [], ...own }) => ({
    ...own,
    properties: Object.fromEntries(Object.entries(properties).filter(([name]) => !params.includes(name))),
    required: required.filter((name) => !params.includes(name)),
  }));
  if (hasBody) {
    const required = rests.every((rest) => rest.required.length > 0);
    return { parameters: inPath, requestBody: { required, ...json(anyOf(rests)) } };
  }
  const inQuery = [...new Set(rests.flatMap(({ properties }) => Object.keys(properties)))].map((name) => {
    const field = fieldOf(name);
    const list = listOf(field, root);
    const isNeeded = rests.every((rest) => rest.required.includes(name));
    const notes = [
      list && isNeeded && !list.minItems && 'Without this parameter the list is empty.',
      hasEmptyForm(field, root) && 'An empty value is the empty list.',
      list &&
        typesOf(list.items || {}, root).some((type) => /object|array/.test(type)) &&
        'Each item is JSON.',
    ].filter(Boolean);
    const required = isNeeded && (list === undefined || Boolean(list.minItems));
    return {
      name,
      in: 'query',
      required,
      ...(notes.length > 0 && { description: notes.join(' ') }),
      ...formOf(field),
    };
  });
  return { parameters: [...inPath, ...inQuery] };
}
