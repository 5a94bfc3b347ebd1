/**
 * What the values of HTML controls mean. A browser sends an empty text for a control that was left blank, a
 * file without a name for an empty file input, and nothing for a checkbox that is not ticked.
 */
import {
  isFileSchema,
  type JsonSchema,
  jsonTypesOf,
  schemaAlternativesOf,
} from '../openapi/json-schema.ts';
import { needsText, type Preprocessing, preprocessingOf } from '../preprocess.ts';
import { listedValuesOf, textMatcher, urlValueConverter } from '../url.ts';

export type ControlValue = string | File;

/** What reading a form needs to know about the schema of one field. */
export interface FieldShape {
  readonly types: readonly string[];
  readonly list: JsonSchema | undefined;
  readonly objects: readonly JsonSchema[];
  /** Undefined unless the field takes only the values of literals and enums. */
  readonly listedValues: readonly unknown[] | undefined;
  readonly takesBlank: boolean;
  readonly preprocessing: Preprocessing | undefined;
  takesText(text: string): boolean;
  /** Reads text as the parameter of a URL is read. */
  parse(text: string): unknown;
}

const ticked = ['on', 'true', '1', 'yes'];
const unticked = ['off', 'false', '0', 'no', ''];
/** HTML's "valid floating-point number", which unlike JSON's allows `07` and `.5`. */
const htmlNumber = /^-?(\d+|\d*\.\d+)(e[-+]?\d+)?$/i;

export function fieldShapeOf(schema: JsonSchema, root: JsonSchema): FieldShape {
  const choices = schemaAlternativesOf(schema, root);
  const types = jsonTypesOf(schema, root);
  const listed = choices.map((choice) => (choice.type === 'null' ? [null] : listedValuesOf(choice)));
  return {
    types,
    list: choices.find(({ type }) => type === 'array'),
    objects: choices.filter(({ type }) => type === 'object'),
    listedValues: listed.includes(undefined) ? undefined : listed.flat(),
    takesBlank: !isFileSchema(schema, root) && choices.some(takesBlank),
    preprocessing: preprocessingOf(schema, root),
    takesText: textMatcher(schema, root),
    parse: urlValueConverter(schema, root),
  };
}

export const isBlankControl = (value: ControlValue): boolean =>
  typeof value === 'string' ? value === '' : value.name === '' && value.size === 0;

/**
 * Reads the values of a field that is no list. Returns undefined for a blank that the field cannot take.
 * Anything else that does not fit is left for validation to report.
 */
export function controlValueOf(shape: FieldShape, sent: readonly ControlValue[]): unknown {
  const values = sent.filter((each) => typeof each === 'string' || !isBlankControl(each));
  const isCheckbox = shape.types.includes('boolean') && !shape.takesText('on');

  // Forms often give a checkbox a hidden field of the same name, with the value for "not ticked".
  if (isCheckbox && values.length === 2) {
    const hidden = values.findIndex((each) => unticked.includes(String(each).toLowerCase()));
    if (hidden >= 0) values.splice(hidden, 1);
  }

  const [value] = values;
  if (values.length > 1) return values;
  if (typeof value !== 'string') return value;
  if (value === '') return shape.takesBlank ? '' : undefined;
  if (shape.takesText(value)) return value;

  const takesNumber = shape.types.includes('number') || shape.types.includes('integer');
  if (takesNumber && htmlNumber.test(value)) return Number(value);
  if (isCheckbox && ticked.includes(value.toLowerCase())) return true;
  if (isCheckbox && unticked.includes(value.toLowerCase())) return false;
  return shape.parse(value);
}

/** Returns what the schema is given for a field: its value, or the text if `z.preprocess` needs that. */
export function controlInputOf(shape: FieldShape, sent: readonly ControlValue[]): unknown {
  const value = controlValueOf(shape, sent);
  if (shape.preprocessing === undefined) return value;

  // Of a checkbox and its hidden field, this is the one that has decided the value.
  const text = sent.findLast((each) => controlValueOf(shape, [each]) === value);
  return typeof text === 'string' && needsText(shape.preprocessing, text, value) ? text : value;
}

function takesBlank(choice: JsonSchema): boolean {
  const { type = 'string', minLength = 0, format, pattern } = choice;
  const values = listedValuesOf(choice);
  if (values !== undefined) return values.includes('');

  const matchesPattern = pattern === undefined || matchesBlank(String(pattern));
  return [type].flat().includes('string') && minLength === 0 && format === undefined && matchesPattern;
}

function matchesBlank(pattern: string): boolean {
  try {
    return new RegExp(pattern).test('');
  } catch {
    return true;
  }
}
