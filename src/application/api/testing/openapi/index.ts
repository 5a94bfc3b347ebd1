import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import type { JsonSchema } from '../../openapi/json-schema.ts';

type Content = Readonly<Record<string, { readonly schema?: JsonSchema }>>;

interface Field {
  readonly required?: boolean;
  readonly schema: JsonSchema;
}

export interface OpenApiDocumentOperation {
  readonly operationId: string;
  readonly parameters?: readonly (Field & { readonly name: string; readonly in: string })[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<
    Record<string, { readonly content?: Content; readonly headers?: Readonly<Record<string, Field>> }>
  >;
}

/**
 * Validates responses against an OpenAPI document alone, with a validator that knows nothing of the contract.
 */
export class OpenApiValidator {
  readonly operations: readonly (OpenApiDocumentOperation & {
    readonly method: string;
    readonly path: string;
  })[];
  readonly #ajv = new Ajv2020({ strict: false, validateFormats: false });
  readonly #checks = new Map<JsonSchema, ValidateFunction>();
  readonly #components: unknown;

  constructor({ paths, components }: Record<string, unknown>) {
    this.#components = components;
    this.operations = Object.entries(
      paths as Record<string, Record<string, OpenApiDocumentOperation>>,
    ).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, each]) => ({ ...each, path, method: method.toUpperCase() })),
    );
  }

  /** Returns the ways in which a response differs from the document. `text` is its body. */
  problemsOf(
    { responses }: OpenApiDocumentOperation,
    { status, headers }: Response,
    text: string,
  ): string[] {
    const documented = responses[status] ?? (status >= 400 ? responses.default : undefined);
    if (documented === undefined) return [`the status ${status} is not documented`];
    const problems = Object.entries(documented.headers ?? {}).flatMap(([name, { required, schema }]) => {
      const value = headers.get(name);
      if (value === null) return required ? [`the header ${name} is missing`] : [];
      return this.#mismatches(name, schema, schema.type === 'integer' ? Number(value) : value);
    });
    const { content } = documented;
    if (content === undefined) return text === '' ? problems : [...problems, 'no body is documented'];
    const type = headers.get('content-type')?.split(';')[0] ?? '';
    const media = content[type] ?? content[type.replace(/\/.*/, '/*')] ?? content['*/*'];
    if (media === undefined) return [...problems, `the type ${type} is not documented`];
    if (type !== 'application/json') return problems;
    return [...problems, ...this.#mismatches('body', media.schema ?? {}, JSON.parse(text))];
  }

  #mismatches(dataVar: string, schema: JsonSchema, value: unknown): string[] {
    const check =
      this.#checks.get(schema) ?? this.#ajv.compile({ ...schema, components: this.#components });
    this.#checks.set(schema, check);
    return check(value) ? [] : [this.#ajv.errorsText(check.errors, { dataVar })];
  }
}
