import type { Schema } from '../../../foundation/schema/index.ts';
import type { EndpointRequest } from '../../service/index.ts';
import {
  arraySchemaOf,
  type JsonSchema,
  jsonSchemaOf,
  jsonTypesOf,
  type SchemaField,
  schemaAlternativesOf,
  schemaFieldsOf,
} from '../openapi/json-schema.ts';

type Texts = EndpointRequest['query'];

/**
 * Reads the fields of an HTML form as its user meant them. A browser sends an empty text for a control that
 * was left blank, `on` for a ticked checkbox, and nothing for one that is not ticked.
 */
export class HtmlFormFieldReader {
  readonly #root: JsonSchema;
  readonly #fields: ReturnType<typeof schemaFieldsOf>;

  constructor(schema: Schema) {
    this.#root = jsonSchemaOf(schema, 'input') ?? {};
    this.#fields = schemaFieldsOf(this.#root, this.#root);
  }

  normalize(texts: Texts): Texts {
    const entries = Object.entries(texts).flatMap(([name, text]) => {
      const field = this.#fields.get(name);
      const meant = field === undefined ? text : this.#meaning(text, field.schema, field.isRequired);
      return meant === undefined ? [] : [[name, meant]];
    });
    return Object.fromEntries(entries);
  }

  /** Adds `false` for each required boolean that is absent. */
  withUnticked(texts: Texts): Texts {
    const isRequiredBoolean = ({ schema, isRequired }: SchemaField): boolean =>
      isRequired && jsonTypesOf(schema, this.#root).join() === 'boolean';

    const booleans = [...this.#fields].filter(([, field]) => isRequiredBoolean(field));
    const unticked = booleans.map(([name]) => [name, 'false']);
    return { ...Object.fromEntries(unticked), ...texts };
  }

  #meaning(text: Texts[string], schema: JsonSchema, isRequired: boolean): Texts[string] | undefined {
    const types = jsonTypesOf(schema, this.#root);
    const isCheckbox = types.includes('boolean') && !types.includes('string') && !types.includes('array');

    // Forms often put a hidden field of the same name before a checkbox, with the value for "not ticked". A
    // ticked checkbox then sends two values, of which the second counts.
    const isPair = isCheckbox && typeof text !== 'string' && text.length === 2;
    const second = isPair ? text[1] : undefined;
    const overridesHiddenField = second !== undefined && /^(false|off|)$/.test(text[0] ?? '');
    const single = overridesHiddenField ? second : text;
    if (isCheckbox && (single === 'on' || single === 'off')) return String(single === 'on');

    const list = arraySchemaOf(schema, this.#root);
    if (list !== undefined) {
      const keepsBlanks =
        typeof text === 'string' || list.prefixItems || this.#takesBlank(list.items || {});
      return keepsBlanks ? text : text.filter((item) => item !== '');
    }

    const mayBeAbsent = !isRequired || types.includes('null');
    const meansAbsent = single === '' && mayBeAbsent && !this.#takesBlank(schema);
    return meansAbsent ? undefined : single;
  }

  #takesBlank(schema: JsonSchema): boolean {
    return schemaAlternativesOf(schema, this.#root).some((choice) => {
      const { type = 'string', minLength = 0, format, pattern } = choice;
      const values = 'const' in choice ? [choice.const] : choice.enum;
      if (values !== undefined) return values.includes('');

      const matchesPattern = pattern === undefined || matchesBlank(String(pattern));
      return [type].flat().includes('string') && minLength === 0 && format === undefined && matchesPattern;
    });
  }
}

function matchesBlank(pattern: string): boolean {
  try {
    return new RegExp(pattern).test('');
  } catch {
    return true;
  }
}
