import type { FieldProblem } from '../../../foundation/schema/index.ts';
import { jsonOrUndefined } from '../../../foundation/std/index.ts';
import type { Binding } from '../contract.ts';
import { arraySchemaOf, schemaAlternativesOf, schemaFieldsOf } from '../openapi/json-schema.ts';
import { textInputSchemaOf } from '../preprocess.ts';
import { jsonInputQueryParameterName } from '../url.ts';
import type { FormBody } from './form.ts';
import { isBlankControl } from './form-controls.ts';
import { FormFieldReader, type FormReading, undeclaredKeyOf } from './form-fields.ts';
import type { FormEntry } from './form-shapes.ts';
import { createLostPlaceCheck } from './form-unions.ts';
import type { SpooledFile } from './spool.ts';

/** Turns the fields and files of a form into the values that the input's schema describes. */
export class FormInputConverter {
  readonly #reader: FormFieldReader;
  readonly #isListByField: ReadonlyMap<string, boolean>;
  readonly #isUnion: boolean;
  readonly #isLost: ReturnType<typeof createLostPlaceCheck>;

  constructor({ operation }: Binding) {
    const root = (operation.input && textInputSchemaOf(operation.input)) ?? {};
    const fields = [...schemaFieldsOf(root, root)];
    this.#reader = new FormFieldReader(root, Boolean(operation.form));
    this.#isUnion = schemaAlternativesOf(root, root).length > 1;
    this.#isLost = createLostPlaceCheck(operation.input);
    this.#isListByField = new Map(
      fields.map(([name, { schema }]) => [name, arraySchemaOf(schema, root) !== undefined]),
    );
  }

  /** Returns the candidates for the input, one for each branch of a union schema. */
  readings(form: FormBody): readonly FormReading[] {
    if (form.texts === undefined) return [{ fields: form.json, problems: [], expected: new Map() }];

    const text = form.texts[jsonInputQueryParameterName];
    const exact = typeof text === 'string' ? jsonOrUndefined(text) : undefined;
    return exact === undefined ? this.#reader.read(entriesOf(form)) : [this.#withFiles(exact, form)];
  }

  /** Returns the names that lead into no declared field. */
  undeclaredNames(form: FormBody): string[] {
    return entriesOf(form)
      .filter(({ name }) => !this.#reader.isDeclared(name))
      .map(undeclaredKeyOf);
  }

  /** Returns the problems of fields that a union has left out of the validated input. */
  droppedByUnion({ expected }: FormReading, input: unknown): FieldProblem[] {
    const message = 'has no place in the branch of the input that the other fields match';
    return [...expected]
      .filter(([, path]) => this.#isLost(input, path))
      .map(([field]) => ({ field, message }));
  }

  /** A typed client sends all fields as one JSON text, and beside it only the files of top-level fields. */
  #withFiles(exact: unknown, form: FormBody): FormReading {
    const entries = entriesOf(form).filter(({ value }) => !isBlankControl(value));
    const isTopLevelFile = (entry: FormEntry): boolean =>
      typeof entry.value !== 'string' && this.#isListByField.has(undeclaredKeyOf(entry));

    const problems = entries
      .filter((entry) => this.#reader.isDeclared(entry.name) && !isTopLevelFile(entry))
      .map(({ name }): FieldProblem => ({ field: name, message: 'cannot be sent beside _json' }));

    const files = entries.filter(({ value }) => typeof value !== 'string');
    const fields = [...Map.groupBy(files, undeclaredKeyOf)].map(([name, group]) => {
      const values = group.map(({ value }) => value);
      return [name, this.#isListByField.get(name) || values.length > 1 ? values : values[0]];
    });
    const expected = this.#isUnion ? files.filter(isTopLevelFile) : [];
    return {
      fields: files.length === 0 ? exact : { ...(exact as object), ...Object.fromEntries(fields) },
      problems,
      expected: new Map(expected.map((file) => [file.name, [undeclaredKeyOf(file)]])),
    };
  }
}

const entriesOf = ({ texts = {}, files }: FormBody): FormEntry[] => [
  ...Object.entries(texts).flatMap(([name, text]) => [text].flat().map((value) => ({ name, value }))),
  ...files.map(({ field, file }) => ({ name: field, value: file })),
];

/** Replaces each file by what identifies it when requests with the same idempotency key are compared. */
export function withFileHashes(input: unknown, files: readonly SpooledFile[]): unknown {
  if (files.length === 0) return input;

  const hashes = new Map(files.map(({ file, sha256 }) => [file, sha256]));
  const replace = (_: string, value: unknown): unknown =>
    value instanceof File ? [value.name, value.type, hashes.get(value)] : value;
  return JSON.parse(JSON.stringify(input, replace));
}
