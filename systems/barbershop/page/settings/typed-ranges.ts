import { InvalidInput } from 'holdfast/client';
import { DateTime, Duration } from 'luxon';
import { type CodedProblem, codedProblem, templateOf } from '../../contracts/problems.ts';

type Range = [from: string, to: string];

export const hoursExample = templateOf('bad_hours');

/** Reads a day's hours from a form, or throws the reason for its field. */
export function readTypedRanges(
  field: string,
  fields: Readonly<Record<string, string | undefined>>,
): Range[] {
  const ranges = rangesIn(fields[field] ?? '');
  if (Array.isArray(ranges)) return ranges;
  throw new InvalidInput('The hours were not saved.', [{ field, ...ranges }]);
}

/** Returns the ranges of a day's hours as typed, or else what to write instead. */
export function rangesIn(typed: string): Range[] | CodedProblem {
  const text = typed.toLowerCase().replace(/\s/g, '');
  if (text === 'closed') return [];

  const ranges: Range[] = [];
  for (const part of text.split(/[,;]/).filter(Boolean)) {
    const range = rangeIn(part);
    if (!Array.isArray(range)) return range;
    ranges.push(range);
  }
  return ranges;
}

export const rangesText = (ranges: readonly Range[]): string =>
  ranges.map((range) => range.join('-')).join(', ');

export function describeRanges(ranges: readonly Range[]): string {
  if (ranges.length === 0) return '';
  const hoursOf = (time: string): number => Duration.fromISOTime(time).as('hours');
  const hours = ranges.reduce((sum, [from, to]) => sum + hoursOf(to) - hoursOf(from), 0);
  return `${rangesText(ranges)} (${Number(hours.toFixed(2))} h)`;
}

function rangeIn(text: string): Range | CodedProblem {
  const [fromText = '', toText = '', ...rest] = text.split(/\p{Dash}|to/u);
  const from = timeIn(fromText);
  const to = timeIn(toText);
  if (from === undefined || to === undefined || rest.length > 0) return codedProblem('bad_hours');

  const end = to === '00:00' ? '24:00' : to;
  const afternoon = `${Number.parseInt(from, 10) + 12}${from.slice(2)}`;
  // In "1-5pm" and "1-5" the range is also valid with a start in the afternoon. In "7-4pm" it is not.
  const fitsAfternoon = afternoon < end || (end < '12:00' && !toText.endsWith('am'));
  if (end <= from) return codedProblem('reversed_hours');
  if (mayMeanAfternoon(fromText) && fitsAfternoon && !isTwentyFourHourTime(toText))
    return codedProblem('ambiguous_hour', afternoon, from);
  return [from, end];
}

const isTwentyFourHourTime = (text: string): boolean => Number.parseInt(text, 10) > 12;

/** An hour from 1 to 7 with neither a leading zero nor "am" or "pm". */
const mayMeanAfternoon = (text: string): boolean => /^[1-7]([:.]\d\d)?$/.test(text);

function timeIn(text: string): string | undefined {
  const readings = ['H:mm', 'H.mm', 'H', 'h:mma', 'h.mma', 'ha'].map((format) =>
    DateTime.fromFormat(text, format, { zone: 'UTC', locale: 'en-US' }),
  );
  return readings.find((each) => each.isValid)?.toFormat('HH:mm');
}
