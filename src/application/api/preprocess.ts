/**
 * zod describes the input of `z.preprocess(fn, schema)` by `schema`, so the text of a URL or a form would be
 * converted to that type before `fn` sees it. Some functions rely on that, such as `(x) => x === true`, and
 * others need the text, such as `(x) => x === 'on'`. Both yield a valid value for either, so validation
 * cannot choose between them. Each function is therefore called with samples, and gets the text only if it
 * has no use for the converted value, or splits the text into a list.
 */
import { firstDifferingField, type Schema } from '../../foundation/schema/index.ts';
import {
  annotatedInputSchemaOf,
  type JsonSchema,
  resolveJsonSchemaReference,
} from './openapi/json-schema.ts';

type PreprocessFunction = (value: unknown) => unknown;

interface ZodSchema {
  readonly _zod?: {
    readonly def: {
      readonly type: string;
      readonly in?: ZodSchema;
      readonly transform?: PreprocessFunction;
    };
  };
}

/** What the samples have shown about a function. */
export interface Preprocessing {
  /** The types whose values the function ignores, although it tells their texts apart. */
  readonly ignoredTypes: readonly string[];
  /** The characters at which the function splits a text into a list. */
  readonly separators: readonly string[];
  /** A text that the function reads as another amount than the number to which it is converted. */
  readonly ambiguousText: string | undefined;
}

const preprocessingKeyword = 'x-preprocessing';
const fallbackKeyword = 'x-has-fallback';
const commonSeparators = [',', ';', '|', ' ', '\n'];
const samples = [
  { type: 'boolean', values: [true, false], texts: ['on', 'off', 'true', 'false', '1', '0', 'yes', 'no'] },
  { type: 'number', values: [0, 1, 50, 1e6], texts: ['0', '1', '50', '1000000'] },
  { type: 'array', values: [['1'], ['2'], [1]], texts: ['1', '2'] },
];

/**
 * Returns the JSON Schema of an input that is read from text, with the `Preprocessing` of its fields.
 * Without `splitsLists`, one text for a list is one item whatever it contains, as a typed client means it.
 */
export function textInputSchemaOf(schema: Schema, { splitsLists = true } = {}): JsonSchema | undefined {
  const annotate = (zodSchema: ZodSchema, { type }: JsonSchema): JsonSchema | undefined => {
    const definition = zodSchema._zod?.def;
    if (definition?.type === 'catch') return { [fallbackKeyword]: true };

    const run = definition?.in?._zod?.def.transform;
    if (run === undefined || type === 'object') return undefined;

    // A string is not converted, and an asynchronous function may reach a database.
    const isSampled = type !== 'string' && run.constructor.name !== 'AsyncFunction';
    const preprocessing: Preprocessing = {
      ignoredTypes: isSampled ? ignoredTypesOf(run) : [],
      separators: isSampled && splitsLists ? separatorsOf(run) : [],
      ambiguousText: isSampled ? ambiguousTextOf(run, type === 'array') : undefined,
    };
    return { [preprocessingKeyword]: preprocessing };
  };
  return annotatedInputSchemaOf(schema, annotate);
}

/** Whether a part of `textInputSchemaOf` replaces an invalid value, as zod's `catch` does. */
export const hasFallback = (schema: JsonSchema): boolean => schema[fallbackKeyword] === true;

/** Returns the `Preprocessing` of a field, unless a union has other branches for its value than `null`. */
export function preprocessingOf(schema: JsonSchema, root: JsonSchema): Preprocessing | undefined {
  const resolved = resolveJsonSchemaReference(schema, root);
  const [only, ...others] = (resolved.anyOf ?? []).filter(({ type }) => type !== 'null');
  const ofNullable = only && others.length === 0 ? resolveJsonSchemaReference(only, root) : undefined;

  return (schema[preprocessingKeyword] ??
    resolved[preprocessingKeyword] ??
    ofNullable?.[preprocessingKeyword]) as Preprocessing | undefined;
}

/** Whether a field's function must get `text`, and not the value to which that was converted. */
export function needsText(
  preprocessing: Preprocessing | undefined,
  text: string,
  converted: unknown,
): boolean {
  if (preprocessing === undefined) return false;

  const { ignoredTypes, separators } = preprocessing;
  if (!Array.isArray(converted)) return ignoredTypes.includes(typeof converted);
  if (converted.length === 0) return false;

  const isSplit = converted[0] === text && separators.some((separator) => text.includes(separator));
  return isSplit || ignoredTypes.includes('array');
}

function tellsApart(run: PreprocessFunction, inputs: readonly unknown[]): boolean {
  const [first, ...others] = inputs.map((input) => resultOf(run, input));
  return others.some((other) => firstDifferingField(first, other, false) !== undefined);
}

function ignoredTypesOf(run: PreprocessFunction): string[] {
  // A value is ignored if it has the same result as one that means nothing to the function.
  const meaningless = {};
  return samples
    .filter(({ values, texts }) => tellsApart(run, texts) && !tellsApart(run, [meaningless, ...values]))
    .map(({ type }) => type);
}

/** The last one shows a function that takes a point for a separator of thousands. */
const amountTexts = ['5', '50', '1000000', '1.000'];

function ambiguousTextOf(run: PreprocessFunction, isList: boolean): string | undefined {
  const amountOf = (sample: unknown): number => {
    const [result] = [resultOf(run, sample)].flat();
    return ['number', 'bigint', 'string'].includes(typeof result) ? Number(result) : Number.NaN;
  };

  // A function that has no use for texts yields a constant for them.
  const readsTexts = tellsApart(run, isList ? [...amountTexts, ['5'], ['50']] : amountTexts);
  if (!readsTexts) return undefined;

  return amountTexts.find((text) => {
    const ofNumber = amountOf(isList ? [Number(text)] : Number(text));
    const ofTexts = (isList ? [text, [text]] : [text]).map(amountOf).filter(Number.isFinite);
    return Number.isFinite(ofNumber) && ofTexts.some((ofText) => ofText !== ofNumber);
  });
}

function separatorsOf(run: PreprocessFunction): string[] {
  return commonSeparators.filter((separator) => {
    const result = resultOf(run, `10${separator}20`);
    return Array.isArray(result) && result.join('+') === '10+20';
  });
}

/** Returns undefined if the function throws or returns a promise. */
function resultOf(run: PreprocessFunction, sample: unknown): unknown {
  try {
    const result = run(structuredClone(sample));
    if (!(result instanceof Promise)) return result;

    result.catch(() => {});
  } catch {
    // A function may assume the type that it is written for.
  }
  return undefined;
}
