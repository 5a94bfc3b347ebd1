import type { FieldProblem } from '../../../foundation/schema/index.ts';
import type { EndpointRequest } from '../../service/index.ts';
import type { Binding } from '../contract.ts';
import {
  type JsonSchema,
  type SchemaField,
  schemaAlternativesOf,
  schemaFieldsOf,
} from '../openapi/json-schema.ts';
import { textInputSchemaOf } from '../preprocess.ts';
import { urlValueConverter } from '../url.ts';

type Query = EndpointRequest['query'];

const unsupportedNotation = 'cannot be read: repeat the parameter for a list, and write an object as JSON';

/**
 * Handles other notations for the fields of a query, such as `ids[]=1`. A schema would ignore them as unknown
 * fields, so a filter would silently be dropped and the request would apply to all rows.
 */
export class QueryFieldNotationParser {
  /** Undefined if the schema cannot list its fields. */
  readonly #declared: ReadonlyMap<string, SchemaField> | undefined;
  readonly #root: JsonSchema;
  readonly #mayHaveUnusedBody: boolean;
  readonly #binding: Binding;
  #hasWarned = false;

  constructor(binding: Binding) {
    const { input, inputIn, ignoresBody } = binding.operation;
    this.#binding = binding;
    const root = input && textInputSchemaOf(input);
    this.#declared = root && schemaFieldsOf(root, root);
    this.#root = root ?? {};
    this.#mayHaveUnusedBody = Boolean(inputIn || ignoresBody);
  }

  /**
   * Rewrites `ids[]=1&ids[]=2`, as axios, jQuery and PHP write a list, to `ids=1&ids=2`; and `price[min]=1`,
   * OpenAPI's `deepObject`, to `price={"min":1}`.
   */
  normalize(query: Query): Query {
    const bracketed = Object.keys(query).filter((name) => name.endsWith(']'));
    if (bracketed.length === 0) return query;

    const normalized = new Map(Object.entries(query));
    const objects = new Map<string, [key: string, value: unknown][]>();
    for (const name of bracketed) {
      const [, field = '', key = ''] = /^([^[]+)\[([^[\]]*)\]$/.exec(name) ?? [];
      const texts = query[name] ?? [];
      const isAmbiguous = Object.hasOwn(query, field) || this.#declared?.has(name);
      const member = isAmbiguous ? undefined : this.#memberOf(field, key);

      if (this.#isBracketedList(name)) {
        const list = name.slice(0, -2);
        normalized.set(list, [normalized.get(list) ?? [], texts].flat());
      } else if (member !== undefined) {
        const value = urlValueConverter(member, this.#root)(texts);
        const earlier = objects.get(field) ?? [];
        objects.set(field, [...earlier, [key, value]]);
      } else {
        continue;
      }
      normalized.delete(name);
    }

    for (const [field, entries] of objects)
      normalized.set(field, JSON.stringify(Object.fromEntries(entries)));
    return Object.fromEntries(normalized);
  }

  /** Reports a declared field that was sent in an unsupported notation or place, and so was not read. */
  dropped(
    { query, params, body }: Pick<EndpointRequest, 'query' | 'params' | 'body'>,
    input: unknown,
  ): FieldProblem[] {
    const problems = this.droppedNames(Object.keys(query), input);
    if (problems.length > 0) return problems;

    if (this.#mayHaveUnusedBody || typeof body !== 'object' || body === null) return [];

    const isInUrl = (name: string): boolean => Object.hasOwn(query, name) || Object.hasOwn(params, name);
    const field = Object.keys(body).find((name) => this.#declared?.has(name) && !isInUrl(name));
    return field === undefined ? [] : [{ field, message: 'must be sent in the query, not in the body' }];
  }

  /** Reports a name that the schema has ignored, although it may have been meant for a declared field. */
  droppedNames(names: readonly string[], input: unknown): FieldProblem[] {
    const ignored = names.filter((name) => this.#isNested(name) && !Object.hasOwn(input ?? {}, name));

    // `utm[name]` is probably not meant for the field `name`, and a read that ignores it destroys nothing.
    const isHarmless = (name: string): boolean =>
      this.#binding.method === 'GET' && this.#declared?.has(name.split(/[[.]/, 1).join()) === false;
    const field = ignored.find((name) => !isHarmless(name));
    if (field !== undefined) return [{ field, message: unsupportedNotation }];

    if (ignored.length > 0 && !this.#hasWarned) {
      this.#hasWarned = true;
      const text = `${this.#binding.name} ignores the undeclared parameter ${JSON.stringify(ignored[0])}.`;
      process.emitWarning(text, 'ContractWarning');
    }
    return [];
  }

  /** The schema of `field[key]`, if the field is an object with that key. */
  #memberOf(field: string, key: string): JsonSchema | undefined {
    const schema = this.#declared?.get(field)?.schema;
    if (schema === undefined || key === '' || key === '__proto__') return undefined;

    const ofRecord = schemaAlternativesOf(schema, this.#root).find(
      (each) => typeof each.additionalProperties === 'object',
    );
    const declared = schemaFieldsOf(schema, this.#root).get(key)?.schema;
    return declared ?? (ofRecord?.additionalProperties as JsonSchema | undefined);
  }

  #isBracketedList(name: string): boolean {
    if (!name.endsWith('[]') || this.#declared === undefined) return false;
    return !this.#declared.has(name) && this.#declared.has(name.slice(0, -2));
  }

  /** Recognizes `ids[0]`, `price[gte]`, `filter[status]` and `filter.status`. */
  #isNested(name: string): boolean {
    const declared = this.#declared;
    const hasBrackets = name.includes('[');
    if (declared === undefined) return hasBrackets;
    if (declared.has(name)) return false;

    const parts = hasBrackets ? name.split(/[[\].]/) : name.split('.', 1);
    return parts.some((part) => declared.has(part));
  }
}
