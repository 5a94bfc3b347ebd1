import type { JsonSchema } from '../../../../application/api/schemas/index.ts';

/** A field of the form for an operation's input. */
export interface InputFormField {
  /** Undefined for the one field of an input that is not a plain object. */
  readonly name: string | undefined;
  readonly isRequired: boolean;
  /** The JSON type. A string is taken as it is typed, and anything else is read as JSON. */
  readonly type: string;
  /** The only values that are allowed, as JSON unless the type is a string. */
  readonly choices: readonly string[] | undefined;
  /** The hint shown in the field: its default value as JSON, or its schema format. */
  readonly hint: string | undefined;
}

export function formFieldsFromSchema(input: JsonSchema | undefined): InputFormField[] {
  if (input === undefined) return [];
  const resolve = (schema: JsonSchema): JsonSchema => input.$defs?.[schema.$ref?.slice(8) ?? ''] ?? schema;
  const fieldOf = (name: string | undefined, schema: JsonSchema, isRequired: boolean): InputFormField => {
    const type = typeof schema.type === 'string' ? schema.type : 'JSON';
    const values = type === 'boolean' ? [true, false] : schema.enum;
    const choices = values?.map((each) => (type === 'string' ? String(each) : JSON.stringify(each)));
    return { name, isRequired, type, choices, hint: JSON.stringify(schema.default) ?? schema.format };
  };
  const root = resolve(input);
  const { properties, required = [] } = root;
  if (properties === undefined) return [fieldOf(undefined, root, true)];
  return Object.entries(properties).map(([name, each]) =>
    fieldOf(name, resolve(each), required.includes(name)),
  );
}

/** Builds the input from the text of each field. Throws if a field is not JSON. */
export function inputFromForm(fields: readonly InputFormField[], texts: readonly string[]): unknown {
  const entries = fields.map(({ name, type, isRequired }, index) => {
    const text = texts[index] ?? '';
    if (type === 'string') return [name, text === '' && !isRequired ? undefined : text];
    try {
      return [name, text.trim() === '' ? undefined : JSON.parse(text)];
    } catch {
      throw new Error(`${name ?? 'The input'} is not valid JSON.`);
    }
  });
  return fields.length === 1 && fields[0]?.name === undefined
    ? entries[0]?.[1]
    : Object.fromEntries(entries);
}

/** Reads lines of `name: value`. */
export function parseHeaderLines(text: string): Record<string, string> {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return Object.fromEntries(
    lines.map((line) => {
      const [name = '', ...rest] = line.split(':');
      return [name.trim(), rest.join(':').trim()];
    }),
  );
}
