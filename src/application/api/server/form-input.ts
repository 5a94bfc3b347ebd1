import type { FieldProblem } from '../../../foundation/schema/index.ts';
import type { EndpointRequest } from '../../service/index.ts';
import type { Binding } from '../contract.ts';
import { arraySchemaOf, jsonSchemaOf, schemaFieldsOf } from '../openapi/json-schema.ts';
import { createUrlParameterParser, jsonInputQueryParameterName } from '../url.ts';
import type { FormBody } from './form.ts';
import { HtmlFormFieldReader } from './html-form-fields.ts';
import { QueryFieldNotationParser } from './query-notations.ts';
import type { SpooledFile } from './spool.ts';

/** Turns the fields and files of a form into the values that the input's schema describes. */
export class FormInputConverter {
  readonly #notations: QueryFieldNotationParser;
  readonly #fields: HtmlFormFieldReader;
  readonly #read: ReturnType<typeof createUrlParameterParser>;
  readonly #lists: ReadonlySet<string>;

  constructor(binding: Binding, schema: NonNullable<Binding['operation']['input']>) {
    const root = jsonSchemaOf(schema, 'input') ?? {};
    const lists = [...schemaFieldsOf(root, root)].filter(([, field]) => arraySchemaOf(field.schema, root));
    this.#notations = new QueryFieldNotationParser(binding);
    this.#fields = new HtmlFormFieldReader(schema);
    this.#read = createUrlParameterParser(schema, false);
    this.#lists = new Set(lists.map(([name]) => name));
  }

  /** Returns the candidates for the body as it would be in JSON, one for each branch of a union schema. */
  bodies({ json, texts }: FormBody): readonly unknown[] {
    if (texts === undefined) return [json];

    const exact = exactFieldsOf(texts);
    if (exact !== undefined) return [exact];

    const rewritten = this.#notations.normalize(texts);
    const normalized = this.#fields.normalize(rewritten);
    return this.#read(this.#fields.withUnticked(normalized));
  }

  /** Reports a field that was sent in an unsupported notation, such as `ids[0]`, and would be ignored. */
  dropped({ texts = {} }: FormBody, input: unknown): FieldProblem[] {
    const query = this.#notations.normalize(texts);
    return this.#notations.dropped({ query, params: {}, body: undefined }, input);
  }

  /** Adds the uploaded files to an input, representing each by the value that `valueFor` returns for it. */
  withFiles(
    input: unknown,
    files: readonly SpooledFile[],
    valueFor: (file: SpooledFile) => unknown,
  ): unknown {
    if (files.length === 0) return input;

    const groups = Map.groupBy(files, ({ field }) => field.replace(/\[\]$/, ''));
    const entries = [...groups].map(([name, group]) => {
      const values = group.map(valueFor);
      const isList = this.#lists.has(name) || values.length > 1;
      return [name, isList ? values : values[0]];
    });
    return { ...Object(input), ...Object.fromEntries(entries) };
  }
}

/** A typed client sends all fields but the files as one JSON text. */
function exactFieldsOf(texts: EndpointRequest['query']): unknown {
  try {
    return JSON.parse(String(texts[jsonInputQueryParameterName]));
  } catch {
    return undefined;
  }
}
