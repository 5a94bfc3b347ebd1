import type { z } from 'zod';
import { limits } from '../../../contracts/files/limits.ts';
import { ImportError } from '../../../contracts/files/problems.ts';
import { paragraphsOfText } from '../../../contracts/schemas.ts';
import { yesOrNo } from './vocabulary.ts';

const Notes = paragraphsOfText(limits.notesLengthMax);

/** Holds a text to the rules that the shop's forms have for it. */
function readText(text: string, schema: z.ZodString): string {
  if (text === '') return text;

  const { error } = schema.safeParse(text);
  if (error === undefined) return text;
  const isTooLong = error.issues[0]?.code === 'too_big';
  throw new ImportError(isTooLong ? 'too_long' : 'bad_characters', { text, max: schema.maxLength ?? 0 });
}

export const readLine = (text: string, schema: z.ZodString): string =>
  readText(text.replace(/[\t\r\n]+/g, ' '), schema);

export const readNotes = (parts: readonly string[]): string =>
  readText(parts.filter(Boolean).join('\n'), Notes);

export function readFlag(text: string): boolean {
  const meaning = text === '' ? 'no' : yesOrNo(text);
  if (meaning === undefined) throw new ImportError('bad_yes_no', { text });
  return meaning === 'yes';
}

export function readWholeNumber(text: string, min: number, max: number): number | undefined {
  if (text === '') return undefined;

  const number = Number(/^(\d+)([.,]00?)?$/.exec(text)?.[1]);
  if (number >= min && number <= max) return number;
  throw new ImportError('bad_number', { text, min, max });
}

/** Reads "45", "45 min", or "0:45" as a spreadsheet writes a duration. */
export function readMinutes(text: string, max: number): number | undefined {
  const clock = /^(\d|0\d):([0-5]\d)(:00)?$/.exec(text);
  const minutes = clock
    ? `${Number(clock[1]) * 60 + Number(clock[2])}`
    : text.replace(/(?<=\d)\s?m(in\w*\.?)?$/i, '');
  return readWholeNumber(minutes, 0, max);
}
