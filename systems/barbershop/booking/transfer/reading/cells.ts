import { limits } from '../../../contracts/files/limits.ts';
import { yesOrNo } from './vocabulary.ts';

// Each reader returns undefined for a text that it does not understand.

const unstorablePattern = /(?![\t\r\n])\p{Cc}/gu;

/** Makes a text storable: control characters become spaces, and what is beyond the length is cut off. */
function fitted(text: string, lengthMax: number): string {
  const cut = text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text;
  return cut.replace(unstorablePattern, ' ').toWellFormed().trim();
}

export const asLine = (text: string, lengthMax: number): string =>
  fitted(text.replace(/[\t\r\n]+/g, ' '), lengthMax);

export const asNotes = (parts: readonly string[]): string =>
  fitted(parts.filter(Boolean).join('\n'), limits.notesLengthMax);

export function readFlag(text: string): boolean | undefined {
  // Databases write zeros for a date that is not set.
  const isPlaceholder = /^[\p{Dash}0\s:./☐]*$/u.test(text);
  if (isPlaceholder) return false;
  if (/^[✓✔☑✅]/u.test(text)) return true;

  const meaning = yesOrNo(text);
  return meaning === undefined ? undefined : meaning === 'yes';
}

export function readWholeNumber(text: string, min: number, max: number): number | undefined {
  const number = Number(/^(\d+)([.,]00?)?$/.exec(text)?.[1]);
  return number >= min && number <= max ? number : undefined;
}

const clockDurationPattern = /^(?<hours>0?\d):(?<minutes>[0-5]\d)(?::00)?\s?(?:h|std\.?)?$/i;
const spelledDurationPattern = new RegExp(
  [
    /^(?:(?<hours>\d+(?:[.,]\d+)?)\s?(?:h|hrs?|hours?|heures?|horas?|std|stunden?)\.?[\s,]*)?/,
    /(?:(?<minutes>\d+)(?:[.,]00?)?\s?(?:m|mn|min\w*)?\.?)?$/,
  ]
    .map(({ source }) => source)
    .join(''),
  'i',
);

/** Reads "75", "75 min", "1h 15min", "1.25 hours", or "1:15" as a spreadsheet writes a duration. */
export function readMinutes(text: string, max: number): number | undefined {
  const match = clockDurationPattern.exec(text) ?? spelledDurationPattern.exec(text);
  const { hours, minutes } = match?.groups ?? {};
  if (hours === undefined && minutes === undefined) return undefined;

  const total = Math.round(Number(hours?.replace(',', '.') ?? 0) * 60) + Number(minutes ?? 0);
  return total <= max ? total : undefined;
}
