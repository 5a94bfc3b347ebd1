import { choicesOf, type JsonSchema, jsonSchemaOf } from '../../../application/api/schemas/index.ts';
import { type Schema, validateJson } from '../../../foundation/schema/index.ts';
import type { Prng } from '../../../foundation/std/index.ts';

const attemptsMax = 30;
const depthMax = 4;

/** There are few values, so that calls often touch the same rows. */
const texts: Readonly<Record<string, readonly string[]>> = {
  plain: ['a', 'b', 'tea'],
  email: ['ada@example.com', 'bob@example.com'],
  uuid: ['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002'],
  uri: ['https://example.com/a', 'https://example.com/b'],
  date: ['2030-01-02', '2030-01-03'],
  time: ['09:00:00', '10:30:00'],
  'date-time': ['2030-01-01T00:00:01.000Z', '2030-01-02T09:00:00.000Z'],
  duration: ['PT1S'],
  ipv4: ['192.0.2.1'],
  // These are tried against a regular expression, since matching text cannot be generated in general.
  pattern: [
    'a',
    'A',
    '1',
    'ab',
    'AB',
    '12',
    'abc',
    'ABC',
    '123',
    'a-1',
    'A-1',
    '1234',
    '12345',
    '09:00',
    '2030-01-02',
  ],
};

/**
 * Generates ordinary inputs that a schema accepts, and reuses the values that earlier calls had or
 * returned.
 */
export class Inputs {
  readonly #random: Prng;
  readonly #seen = new Map<string, unknown[]>();

  constructor(random: Prng) {
    this.#random = random;
  }

  /** Returns undefined if no input was found. */
  async of(schema: Schema | undefined): Promise<{ readonly value: unknown } | undefined> {
    if (schema === undefined) return { value: undefined };
    const root = jsonSchemaOf(schema, 'input');
    for (let attempt = 0; root !== undefined && attempt < attemptsMax; attempt++) {
      const value = this.#value(root, root, 0);
      const { problems } = await validateJson(schema, value);
      if (problems === undefined) return { value };
    }
    return undefined;
  }

  /** Notes the fields of a value, such as the id of something that was created. */
  remember(value: unknown): void {
    for (const [name, field] of typeof value === 'object' && value !== null ? Object.entries(value) : []) {
      if (typeof field === 'object') this.remember(field);
      else this.#seen.set(name, [...(this.#seen.get(name) ?? []), field]);
    }
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)] as T;
  }

  #value(given: JsonSchema, root: JsonSchema, depth: number): unknown {
    const schema: JsonSchema = this.pick(choicesOf(given, root)) ?? {};
    if ('const' in schema) return schema.const;
    if (schema.enum !== undefined) return this.pick(schema.enum);
    const type = this.pick([schema.type ?? 'string'].flat());
    const bound = (name: string): number | undefined => schema[name] as number | undefined;
    if (type === 'object') return this.#object(schema, root, depth);
    if (type === 'array') {
      const length = Math.min(
        bound('maxItems') ?? 99,
        (bound('minItems') ?? 0) + (depth < depthMax ? this.#random.below(3) : 0),
      );
      return (schema.prefixItems ?? Array.from({ length }, () => schema.items ?? {})).map((item) =>
        this.#value(item, root, depth + 1),
      );
    }
    if (type === 'integer' || type === 'number') {
      const step = bound('multipleOf') ?? 1;
      const min = bound('minimum') ?? (bound('exclusiveMinimum') ?? -step) + step;
      const max = bound('maximum') ?? (bound('exclusiveMaximum') ?? Number.POSITIVE_INFINITY) - step;
      const value = Math.min(max, Math.max(min, 0) + step * this.pick([0, 1, 2, 10, 250]));
      return value < min ? (max + min) / 2 : value;
    }
    if (type !== 'string') return type === 'boolean' ? this.#random.chance(0.5) : null;
    const text = this.pick(
      texts[String(schema.format)] ?? (schema.pattern ? texts.pattern : texts.plain) ?? [],
    );
    return text.padEnd(bound('minLength') ?? 0, text).slice(0, bound('maxLength'));
  }

  #object({ properties = {}, required = [] }: JsonSchema, root: JsonSchema, depth: number): object {
    const fields = Object.entries(properties)
      .filter(([name]) => required.includes(name) || (depth < depthMax && this.#random.chance(0.5)))
      .map(([name, field]) => {
        // `orderId` is likely the `id` of an earlier response.
        const seen = this.#seen.get(name) ?? (/(Id|_id)$/.test(name) ? this.#seen.get('id') : undefined);
        return [
          name,
          seen && this.#random.chance(0.5) ? this.pick(seen) : this.#value(field, root, depth + 1),
        ];
      });
    return Object.fromEntries(fields);
  }
}
