import type { Schema } from '../../../foundation/schema/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { type JsonSchema, jsonSchemaOf, resolveJsonSchemaReference } from './json-schema.ts';

export type SchemaDirection = 'input' | 'output';

export interface OpenApiComponent {
  readonly reference: { readonly $ref: string };
  readonly schema: JsonSchema;
  /** Resolves the references in `schema`. */
  readonly root: JsonSchema;
}

const prefix = '#/components/schemas/';
const definitionPrefix = '#/$defs/';

/** The names that zod and valibot give a definition which the user has not named. */
const isAnonymous = (definition: string): boolean => /^(__schema)?\d+$/.test(definition);

/** The `components.schemas` of an OpenAPI document. A schema with an id is listed once, and shared. */
export class OpenApiComponents {
  readonly schemas: Record<string, JsonSchema>;
  /** For each model, the text of its definition and of every definition that it references. */
  readonly #contents = new Map<string, string>();

  constructor(initial: Record<string, JsonSchema>) {
    this.schemas = initial;
  }

  /** Adds a schema and its `$defs`, and rewrites their references to point into the document. */
  add(name: string, schema: Schema, side: SchemaDirection): OpenApiComponent {
    const root = convert(name, schema, side);
    const definitions = Object.entries(root.$defs ?? {});
    const names = new Map(definitions.map(([id]) => [id, this.#claimName(id, root, name, side)]));

    const rebase = (value: JsonSchema): JsonSchema =>
      JSON.parse(JSON.stringify(value), (key, inner: unknown) => {
        const isLocalReference = key === '$ref' && typeof inner === 'string' && inner.startsWith('#');
        if (!isLocalReference) return forGenerators(inner);

        const pointsToDefinition = inner.startsWith(definitionPrefix);
        if (pointsToDefinition) return prefix + names.get(inner.slice(definitionPrefix.length));
        return prefix + name + inner.slice(1);
      });

    for (const [id, definition] of definitions) this.schemas[names.get(id) as string] = rebase(definition);

    const { $schema, $defs, ...own } = root;
    this.schemas[name] = rebase(own);

    const all = { $defs: this.schemas };
    return {
      reference: { $ref: prefix + name },
      schema: resolveJsonSchemaReference(rebase(own), all),
      root: all,
    };
  }

  /**
   * Chooses the name of a definition in the document. An object used as input gets the suffix `Input`,
   * because its schema differs from the output's at least in whether it allows unknown fields.
   */
  #claimName(id: string, root: JsonSchema, owner: string, side: SchemaDirection): string {
    const plain = id.replaceAll(/[^\w.-]/g, '_');
    const content = contentOf(id, root, owner);
    const isInputObject = side === 'input' && content.includes('"properties"');
    const model = isInputObject ? `${plain}Input` : plain;

    const isTaken = model in this.schemas || this.#contents.has(model);
    const namesAnotherSchema = isTaken && this.#contents.get(model) !== content;
    if (isAnonymous(id) || namesAnotherSchema) return `${owner}.${plain}`;

    this.#contents.set(model, content);
    return model;
  }
}

function contentOf(id: string, root: JsonSchema, owner: string): string {
  const reached = new Set([id]);
  let content = '';

  for (const each of reached) {
    const text = JSON.stringify(root.$defs?.[each] ?? null);
    for (const [, next = ''] of text.matchAll(/"\$ref":"#\/\$defs\/([^"]*)"/g)) reached.add(next);

    // Adding the owning operation to the content makes it unique, so that no other operation shares this
    // definition.
    const isPrivate = isAnonymous(each) || text.includes('"$ref":"#"');
    content += isPrivate ? owner + text : text;
  }
  return content;
}

/** Describes integers and files in the way that OpenAPI client generators expect. */
function forGenerators(value: unknown): unknown {
  const { type, format, minimum, maximum } = Object(value);

  // The generator orval types a file as a string if it has `contentEncoding` or alternative media types.
  if (type === 'string' && format === 'binary') {
    const { contentEncoding, anyOf, ...file } = Object(value);
    const types = anyOf?.map((each: JsonSchema) => each.contentMediaType).join(', ');
    return types ? { description: `One of ${types}`, ...file } : file;
  }

  // Generators for Java, Go and C# assume that an integer without a format has 32 bits.
  const isWide = maximum >= 2 ** 31 || minimum < -(2 ** 31);
  const needsFormat = [type].flat().includes('integer') && format === undefined && isWide;
  return needsFormat ? { ...Object(value), format: 'int64' } : value;
}

function convert(name: string, schema: Schema, side: SchemaDirection): JsonSchema {
  let why = 'it does not implement Standard JSON Schema. With valibot, wrap it in toStandardJsonSchema().';
  try {
    const converted = jsonSchemaOf(schema, side);
    if (converted !== undefined) return converted;
  } catch (error) {
    why = describeError(error);
  }
  throw new HoldfastError('invalid_argument', `The schema of ${name} cannot be described: ${why}`);
}
