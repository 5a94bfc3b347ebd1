/**
 * Reads a stored payload that begins with `transformed`. That line names the fields that are results of a
 * transform already, and so are kept as they are. No value can produce the line, because it is not JSON.
 */
import { restoreParsedDates } from '../dates.ts';
import type { Schema } from '../schema.ts';
import { type Paths, parseAroundFields } from './kept-fields.ts';
import { valueAtPath, withValuesAt } from './places.ts';

const markPrefix = 'transformed ';

export function splitPayloadMark(text: string): { keptPaths: Paths; jsonText: string } {
  if (!text.startsWith(markPrefix)) return { keptPaths: [], jsonText: text };

  const end = text.indexOf('\n');
  return { keptPaths: JSON.parse(text.slice(markPrefix.length, end)), jsonText: text.slice(end + 1) };
}

/** Returns a schema that yields the fields at these paths unchanged, and parses all others. */
export function keepingFields<T>(schema: Schema<unknown, T>, keptPaths: Paths): Schema<unknown, T> {
  if (keptPaths.length === 0) return schema;

  const validate: Schema<unknown, T>['~standard']['validate'] = async (json) => {
    const parsed = await parseAroundFields(schema, json, keptPaths);
    if (parsed.problems !== undefined) {
      return { issues: parsed.problems.map(({ field, message }) => ({ path: [field], message })) };
    }

    const output = parsed.value;
    const kept = keptPaths.map((path) => ({
      path,
      value: restoreParsedDates(valueAtPath(json, path), valueAtPath(output, path)),
    }));
    return { value: withValuesAt(output, kept) as T };
  };
  return { '~standard': { version: 1, vendor: 'holdfast', validate } };
}
