/**
 * Rates each mismatch between two schemas by the kind of value: a request, a response, a stored message and
 * so on.
 */
import type { DeclaredSchema } from '../declarations/wire.ts';
import { type ReleaseChange, warningReleaseChange } from './change.ts';
import { type SchemaMismatch, schemaMismatchesOf } from './schemas.ts';

interface Flow {
  /** Descriptions of the side that writes the values and the side that reads them, for messages. */
  readonly writer: string;
  readonly reader: string;
  /** The severity of each kind of mismatch. A kind that is not listed is harmless. */
  readonly severities: Partial<Record<SchemaMismatch['kind'], ReleaseChange['severity']>>;
  readonly remedies: { readonly absent: string; readonly other: string };
}

const validated = {
  absent: 'breaking',
  type: 'breaking',
  value: 'breaking',
  bound: 'breaking',
  refused: 'breaking',
  unknown: 'warning',
} as const;
const optionalField = 'Make the field optional, or give it a default.';
const keepOldForm = 'Keep the field as it was, and add a new one beside it.';

const flows = {
  request: {
    writer: 'an old caller',
    reader: 'the new release',
    severities: { ...validated, ignored: 'warning' },
    remedies: { absent: optionalField, other: 'Accept the old form too, until no caller sends it.' },
  },
  /** Only a missing field or another type breaks a response, because callers do not validate it. */
  response: {
    writer: 'the new release',
    reader: 'an old caller',
    severities: { absent: 'breaking', type: 'breaking', gone: 'warning', unknown: 'warning' },
    remedies: { absent: 'Keep returning the field, until no caller reads it.', other: keepOldForm },
  },
  /** An event or a job is validated when it is handled. */
  storedMessage: {
    writer: 'a stored payload',
    reader: 'the new release',
    severities: { ...validated, ignored: 'warning' },
    remedies: {
      absent: optionalField,
      other: 'Accept the old form too, for as long as one may be stored.',
    },
  },
  /**
   * A schema that allows more values is only a warning, because the new code need not send those values at
   * once.
   */
  newMessage: {
    writer: 'a new payload',
    reader: 'an old instance',
    severities: { ...validated, value: 'warning', bound: 'warning' },
    remedies: {
      absent: 'Keep sending the field. If it becomes optional, leave it out only in a later release.',
      other: 'Send the new form only in a later release, when every instance accepts it.',
    },
  },
  /**
   * A saga's stored values are not validated again, so only the changes that its code would notice are
   * breaking.
   */
  sagaValue: {
    writer: 'a saga in flight',
    reader: 'the new release',
    severities: { absent: 'breaking', type: 'breaking', value: 'breaking' },
    remedies: { absent: optionalField, other: keepOldForm },
  },
  keptResult: {
    writer: 'a kept outcome',
    reader: 'the new release',
    severities: { absent: 'breaking', type: 'breaking', value: 'breaking' },
    remedies: { absent: optionalField, other: keepOldForm },
  },
} satisfies Record<string, Flow>;

export interface ValueSchemaComparison {
  readonly id: string;
  readonly flow: keyof typeof flows;
  /** What the value is called, such as `input`. */
  readonly name: string;
  readonly writer: DeclaredSchema;
  readonly reader: DeclaredSchema;
}

export function compareValueSchemas({
  id,
  flow,
  name,
  writer,
  reader,
}: ValueSchemaComparison): ReleaseChange[] {
  if (reader === undefined) return [];
  if (writer === 'opaque' || reader === 'opaque') {
    const remedy = 'Use a schema that implements Standard JSON Schema, or compare it yourself.';
    return [warningReleaseChange(id, `The schema of ${name} cannot be compared.`, remedy)];
  }

  // Without a schema, a request has no fields and a saga's value is unknown.
  if (writer === undefined && flow === 'sagaValue') return [];
  const rules: Flow = flows[flow];
  return schemaMismatchesOf(writer ?? { type: 'object' }, reader, name).flatMap((mismatch) => {
    const severity = rules.severities[mismatch.kind];
    const remedy = mismatch.kind === 'absent' ? rules.remedies.absent : rules.remedies.other;
    return severity === undefined ? [] : { id, severity, problem: describe(mismatch, rules), remedy };
  });
}

function describe({ kind, path, detail }: SchemaMismatch, { writer, reader }: Flow): string {
  switch (kind) {
    case 'absent':
      return `${path} may be missing from ${writer}, and ${reader} needs it.`;
    case 'type':
    case 'value':
      return `${path} from ${writer} may be ${detail}, which ${reader} does not expect.`;
    case 'bound':
      return `${path} from ${writer} may not meet "${detail}", which ${reader} demands.`;
    case 'gone':
      return `${path} from ${writer} is never ${detail}, although ${reader} may look for that.`;
    case 'unknown':
      return `${path} has another rule "${detail}" for ${reader}, which could not be compared.`;
    case 'refused':
      return `${path} from ${writer} is refused by ${reader}, which allows no unknown field.`;
    case 'ignored':
      return `${path} from ${writer} is dropped by ${reader}.`;
  }
}
