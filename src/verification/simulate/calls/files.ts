import type { Operation } from '../../../application/api/index.ts';
import {
  isFileSchema,
  type JsonSchema,
  jsonSchemaOf,
  schemaAlternativesOf,
  schemaFieldsOf,
} from '../../../application/api/schemas/index.ts';

/**
 * Calls are JSON, so each file of a form is represented by a string. Returns a function that turns those
 * strings into files.
 */
export function formFilePlaceholderConverter({ form, input }: Operation): (value: unknown) => unknown {
  const root = (form && input && jsonSchemaOf(input, 'input')) || {};
  const fileFields = [...schemaFieldsOf(root, root)].filter(([, { schema }]) => isFileSchema(schema, root));
  if (fileFields.length === 0) return (value) => value;

  const typeOf = (schema: JsonSchema): string | undefined =>
    schemaAlternativesOf(schema, root)
      .map(({ contentMediaType, items }) =>
        items ? typeOf(items) : (contentMediaType as string | undefined),
      )
      .find((type) => type !== undefined);
  const fileOf = (value: unknown, type = 'text/plain'): unknown => {
    if (Array.isArray(value)) return value.map((each) => fileOf(each, type));
    return typeof value === 'string' ? new File([value], `file.${type.split('/')[1]}`, { type }) : value;
  };

  return (value) => {
    const present = fileFields.filter(([name]) => name in Object(value));
    const files = present.map(([name, { schema }]) => [name, fileOf(Object(value)[name], typeOf(schema))]);
    return { ...Object(value), ...Object.fromEntries(files) };
  };
}
