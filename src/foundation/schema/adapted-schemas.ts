/** Finds the parts of a zod 3 schema, and of a wrapped valibot schema, which have no `def` to read. */
import type { PipeItem, SchemaNode, TransformFunction } from './schema-node.ts';

type NodeParts = { [Key in keyof Omit<SchemaNode, '~standard'>]?: SchemaNode[Key] | undefined };

interface Zod3Definition extends Omit<NodeParts, 'type' | 'shape' | 'checks'> {
  readonly typeName: string;
  /** The items of a list, or the schema that is branded. */
  readonly type?: SchemaNode;
  readonly shape?: () => SchemaNode['shape'];
  readonly schema?: SchemaNode;
  readonly effect?: { readonly transform?: TransformFunction };
}

/** Returns the schema itself if it needs no adaptation. */
export function adaptedSchemaOf(schema: SchemaNode): SchemaNode {
  const { _def: definition } = schema as { _def?: Zod3Definition };
  const parts = definition?.typeName ? zod3PartsOf(definition) : wrappedValibotPartsOf(schema);
  return parts ? ({ ...parts, '~standard': schema['~standard'] } as SchemaNode) : schema;
}

function zod3PartsOf({ typeName, type, shape, schema, effect, ...others }: Zod3Definition): NodeParts {
  switch (typeName) {
    case 'ZodObject':
      return { type: 'object', shape: shape?.(), catchall: others.catchall };
    case 'ZodArray':
      return { type: 'array', element: type };
    case 'ZodBranded':
      return { innerType: type };
    case 'ZodEffects':
      // An effect without a transform is a refinement.
      return effect?.transform ? { in: schema, transform: effect.transform } : { innerType: schema };
    case 'ZodPipeline':
      return { type: 'pipe', in: others.in, out: others.out };
    default:
      return { ...others, type: typeName.replace('Zod', '').toLowerCase() };
  }
}

interface JsonSchemaConverter {
  input(options: { readonly target: string; readonly libraryOptions: object }): object;
}

interface ConversionStep {
  readonly jsonSchema: object;
  readonly valibotSchema?: SchemaNode & PipeItem;
  readonly valibotAction?: PipeItem;
}

/**
 * `toStandardJsonSchema` hides the schema that it wraps, but reports each schema and action that it converts.
 * Those that write to the root of the JSON Schema are the wrapped schema's own.
 */
function wrappedValibotPartsOf(schema: SchemaNode): NodeParts | undefined {
  const standard: { vendor: string; jsonSchema?: JsonSchemaConverter } | undefined = schema['~standard'];
  const isWrapper = standard?.vendor === 'valibot' && schema.type === undefined && !schema.keepsDates;
  if (!isWrapper) return undefined;

  const steps: ConversionStep[] = [];
  const record = (step: ConversionStep): void => void steps.push(step);
  const libraryOptions = {
    typeMode: 'ignore',
    errorMode: 'ignore',
    definitions: {},
    overrideSchema: record,
    overrideAction: record,
  };

  try {
    const root = standard.jsonSchema?.input({ target: 'draft-2020-12', libraryOptions });
    const own = steps.filter(({ jsonSchema }) => jsonSchema === root);
    const outermost = own.findLast(({ valibotSchema }) => valibotSchema)?.valibotSchema;
    const pipe = own.flatMap(({ valibotSchema, valibotAction }) => valibotSchema ?? valibotAction ?? []);
    return outermost && { ...outermost, pipe };
  } catch {
    // The getter of a lazy schema may read the value, which a conversion does not have.
    return undefined;
  }
}
