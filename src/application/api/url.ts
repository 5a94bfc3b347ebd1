import type { Schema } from '../../foundation/schema/index.ts';
import {
  arraySchemaOf,
  type JsonSchema,
  jsonSchemaOf,
  jsonTypesOf,
  schemaAlternativesOf,
} from './openapi/json-schema.ts';

/**
 * A typed client adds this query parameter when a value's text in the URL is ambiguous, such as `null` for a
 * field that also accepts strings. It holds all fields of the URL as JSON.
 */
export const jsonInputQueryParameterName = '_json';

/** Writes a value as text for a URL. Lone surrogates are replaced, because a URL cannot encode them. */
export const toUrlParameterText = (value: unknown): string =>
  typeof value === 'string' ? value.toWellFormed() : JSON.stringify(value);

/** Converts the fields of a URL to the schema's types. Returns one candidate for each branch of a union. */
export type UrlParameterParser = (texts: Readonly<Record<string, Text>>) => Record<string, unknown>[];

/** Creates the reader of a URL's fields. `isPartial` means that the remaining fields are in the body. */
export function createUrlParameterParser(schema: Schema, isPartial: boolean): UrlParameterParser {
  const root = jsonSchemaOf(schema, 'input') ?? {};

  const branches = schemaAlternativesOf(root, root).map(
    ({ properties = {}, required = [], additionalProperties }) => {
      const converters = new Map(
        Object.entries(properties).map(([name, each]) => [name, urlValueConverter(each, root)]),
      );
      const otherSchema = typeof additionalProperties === 'object' ? { ...additionalProperties } : {};
      const other = urlValueConverter(otherSchema, root);

      // Clients omit the parameter for an empty list, and generated clients also omit it for null. A missing
      // required field therefore defaults to an empty list or to null, unless the field may be in the body.
      const defaulted = isPartial ? [] : required;
      const lists = defaulted.filter((name) => arraySchemaOf(properties[name] ?? {}, root));
      const nullable = defaulted.filter((name) =>
        jsonTypesOf(properties[name] ?? {}, root).includes('null'),
      );

      return (texts: Parameters<UrlParameterParser>[0]) => [
        ...nullable.map((name) => [name, null]),
        ...lists.map((name) => [name, []]),
        ...Object.entries(texts).map(([name, text]) => [name, (converters.get(name) ?? other)(text)]),
      ];
    },
  );

  return (texts) => branches.map((fieldsOf) => Object.fromEntries(fieldsOf(texts)));
}

type Text = string | readonly string[];

/** Converts URL text to the schema's type. Text that does not fit is left for validation to report. */
export function urlValueConverter(schema: JsonSchema, root: JsonSchema): (text: Text) => unknown {
  const types = jsonTypesOf(schema, root);
  const list = arraySchemaOf(schema, root);
  if (list === undefined) return (text) => (typeof text === 'string' ? parse(text, types) : text);

  const first = (list.prefixItems ?? []).map((item) => jsonTypesOf(item, root));
  const rest = jsonTypesOf(list.items || {}, root);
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

/** Whether `name=` in a query stands for an empty list. Otherwise it is a list of one empty string. */
export function isEmptyTextAnEmptyList(schema: JsonSchema, root: JsonSchema): boolean {
  const empty = urlValueConverter(schema, root)('');
  return Array.isArray(empty) && empty.length === 0;
}
