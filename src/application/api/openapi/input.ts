import type { Binding } from '../contract.ts';
import { isEmptyTextAnEmptyList } from '../url.ts';
import type { OpenApiComponent } from './components.ts';
import {
  arraySchemaOf,
  isFileSchema,
  type JsonSchema,
  jsonTypesOf,
  schemaAlternativesOf,
  schemaFieldsOf,
} from './json-schema.ts';

// Generated clients can put a scalar, a list of scalars or a flat object in a URL. They fail on any other
// value or garble it, so such a value is described as JSON text, which the service also accepts.

const text = { type: 'string' };

/** Describes where the fields of an operation's input are. */
export function describeOpenApiInput(
  { params, hasBody, operation }: Binding,
  { reference, schema, root }: OpenApiComponent,
): { parameters?: object[]; requestBody?: object } {
  const fields = schemaFieldsOf(schema, root);
  const hasFiles = operation.form && [...fields.values()].some((field) => isFileSchema(field.schema, root));

  // Only one media type is listed, because with two the generator orval sends no Content-Type.
  const mediaType = hasFiles ? 'multipart/form-data' : 'application/json';
  const isAlsoForm = operation.form && !hasFiles;
  const formNote = isAlsoForm ? { description: 'It may also be sent as an HTML form.' } : {};
  const bodyOf = (body: object, required: boolean): object => ({
    required,
    ...formNote,
    content: { [mediaType]: { schema: body } },
  });
  if (hasBody && params.length === 0) return { requestBody: bodyOf(reference, true) };

  const inPath = params.map((name) => {
    const field = fields.get(name)?.schema ?? text;
    return { name, in: 'path', required: true, schema: isScalar(field, root) ? field : asJsonText(field) };
  });

  if (!hasBody) {
    const others = [...fields].filter(([name]) => !params.includes(name));
    const queryParameters = others.map(([name, field]) => ({ name, ...inQuery(field, root) }));
    return { parameters: [...inPath, ...queryParameters] };
  }

  const branches = schemaAlternativesOf(schema, root).filter(({ type }) => type !== 'null');
  const rests = branches.map(({ properties = {}, required = [], ...own }) => ({
    ...own,
    properties: Object.fromEntries(Object.entries(properties).filter(([name]) => !params.includes(name))),
    required: required.filter((name) => !params.includes(name)),
  }));
  const isRequired = rests.every((rest) => rest.required.length > 0);
  return { parameters: inPath, requestBody: bodyOf(anyOf(rests), isRequired) };
}

function inQuery(
  { schema, isRequired }: { schema: JsonSchema; isRequired: boolean },
  root: JsonSchema,
): object {
  const list = arraySchemaOf(schema, root);
  const types = jsonTypesOf(schema, root);
  const isEmptyIfAbsent = isRequired && list !== undefined && !list.minItems;
  const isNullIfAbsent = isRequired && list === undefined && types.includes('null');

  const notes = [
    isEmptyIfAbsent && 'Without this parameter the list is empty.',
    isNullIfAbsent && 'Without this parameter the value is null.',
    isEmptyTextAnEmptyList(schema, root) && 'An empty value is the empty list.',
  ].filter(Boolean);
  const description = notes.length > 0 ? { description: notes.join(' ') } : {};

  return {
    in: 'query',
    required: isRequired && !isEmptyIfAbsent && !isNullIfAbsent,
    ...description,
    ...spellingOf(schema, root),
  };
}

function spellingOf(schema: JsonSchema, root: JsonSchema): object {
  const types = jsonTypesOf(schema, root);
  const list = arraySchemaOf(schema, root);
  const withoutNull = schemaAlternativesOf(schema, root).filter(({ type }) => type !== 'null');

  if (list !== undefined) {
    const { items, prefixItems = [] } = list;
    if (!isScalar(items || {}, root)) return { schema: { ...list, items: asJsonText(items || {}) } };
    if (prefixItems.every((each) => isScalar(each, root))) return { schema };

    const described = prefixItems.map((each) => (isScalar(each, root) ? each : asJsonText(each)));
    return { schema: { ...list, prefixItems: described } };
  }

  // A nullable string is described without null, because a client would send null as the text "null".
  const isNullableText = types.includes('string') && types.includes('null');
  if (isScalar(schema, root)) return { schema: isNullableText ? anyOf(withoutNull.map(notNull)) : schema };

  const [object, ...others] = withoutNull;
  const isFlat = object !== undefined && others.length === 0 && hasOnlyScalars(object, root);
  return isFlat ? { style: 'deepObject', explode: true, schema: object } : { schema: asJsonText(schema) };
}

function notNull({ type, ...rest }: JsonSchema): JsonSchema {
  if (!Array.isArray(type)) return type ? { ...rest, type } : rest;

  const types = type.filter((each) => each !== 'null');
  return { ...rest, type: types.length === 1 ? types[0] : types };
}

/** A union that includes a string counts as a scalar, because the service then does not parse the text. */
function isScalar(schema: JsonSchema, root: JsonSchema): boolean {
  const types = jsonTypesOf(schema, root);
  return !types.includes('array') && (types.includes('string') || !types.includes('object'));
}

function hasOnlyScalars({ properties = {}, additionalProperties }: JsonSchema, root: JsonSchema): boolean {
  const values = Object.values(properties);
  if (typeof additionalProperties === 'object') values.push(Object(additionalProperties));

  return values.every(
    (each) => !jsonTypesOf(each, root).some((type) => /object|array|null|any/.test(type)),
  );
}

const asJsonText = (contentSchema: JsonSchema): JsonSchema => ({
  ...text,
  description: 'JSON text',
  contentMediaType: 'application/json',
  contentSchema,
});

function anyOf(schemas: readonly JsonSchema[]): JsonSchema {
  const distinct = [...new Map(schemas.map((each) => [JSON.stringify(each), each])).values()];
  return distinct.length > 1 ? { anyOf: distinct } : (distinct[0] ?? text);
}
