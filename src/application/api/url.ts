import {
  arraySchemaOf,
  type JsonSchema,
  jsonTypesOf,
  schemaAlternativesOf,
} from './openapi/json-schema.ts';
import { needsText, preprocessingOf } from './preprocess.ts';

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
export function createUrlParameterParser(root: JsonSchema, isPartial: boolean): UrlParameterParser {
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
  const list = arraySchemaOf(schema, root);
  const convertScalar = scalarConverter(schema, root);
  if (list === undefined) return (text) => (typeof text === 'string' ? convertScalar(text) : text);

  const first = (list.prefixItems ?? []).map((item) => scalarConverter(item, root));
  const rest = scalarConverter(list.items || {}, root);
  const firstItem = list.prefixItems?.[0] ?? (list.items || {});
  const hasTextItems = includesText(jsonTypesOf(firstItem, root));
  const isTextItem = textMatcher(firstItem, root);

  const isNullable = jsonTypesOf(schema, root).includes('null');
  const branches = schemaAlternativesOf(schema, root);
  const listedValues = branches.flatMap((each) => listedValuesOf(each) ?? []);
  const preprocessing = preprocessingOf(schema, root);

  const convertItems = (texts: readonly string[]): unknown[] =>
    texts.map((item, index) => (first[index] ?? rest)(item));

  return (text) => {
    if (typeof text !== 'string') return convertItems(text);
    if (text === '' && !hasTextItems) return [];
    if (text === 'null' && isNullable && !isTextItem(text)) return null;

    const items = convertItems([text]);
    const isOwnValue = listedValues.includes(text) && items[0] === text && !isTextItem(text);
    return isOwnValue || needsText(preprocessing, text, items) ? text : items;
  };
}

function scalarConverter(schema: JsonSchema, root: JsonSchema): (text: string) => unknown {
  const types = jsonTypesOf(schema, root).map((type) => (type === 'integer' ? 'number' : type));
  const takesText = textMatcher(schema, root);
  const preprocessing = preprocessingOf(schema, root);

  return (text) => {
    if (takesText(text)) return text;

    const value = parseJsonOrKeep(text);
    const hasBranch = typeof value !== 'string' && types.includes(jsonTypeOf(value));
    if (includesText(types) && !hasBranch) return text;
    return needsText(preprocessing, text, value) ? text : value;
  };
}

/** No string of these formats is also the text of a number, a boolean or JSON. */
const distinctFormats: readonly unknown[] = ['uuid', 'email', 'date', 'time'];

/** Returns a check for whether a text stays a string, without trying the other branches of a union. */
export function textMatcher(schema: JsonSchema, root: JsonSchema): (text: string) => boolean {
  const strings = schemaAlternativesOf(schema, root).filter((each) =>
    includesText(jsonTypesOf(each, root)),
  );

  // The function of `z.preprocess` may turn any text into one of the strings.
  const isPreprocessed = preprocessingOf(schema, root) !== undefined;
  if (isPreprocessed) return () => strings.length > 0;

  const takes = (choice: JsonSchema, text: string): boolean => {
    if (preprocessingOf(choice, root) !== undefined) return true;
    return listedValuesOf(choice)?.includes(text) ?? !distinctFormats.includes(choice.format);
  };
  return (text) => strings.some((choice) => takes(choice, text));
}

/** The values of a literal or an enum. */
export const listedValuesOf = (schema: JsonSchema): readonly unknown[] | undefined =>
  'const' in schema ? [schema.const] : schema.enum;

const includesText = (types: readonly string[]): boolean =>
  types.includes('string') || types.includes('any');

function jsonTypeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

function parseJsonOrKeep(text: string): unknown {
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
