import { limits } from '../../../contracts/files/limits.ts';
import { dateReadings, splitTime } from './dates.ts';

export interface WrittenRange {
  readonly start: string;
  /** Empty if the text is not a time range. */
  readonly end: string;
}

const separatorPattern = /\s*\p{Dash}\s*|\s+(?:to|until|bis|a|à|às|até)\s+/giu;
const unitPattern = /(?:(?<half>[ap])\.?\s?m\.?|Uhr|h)$/i;

/** Splits "14:00-15:15", "2 - 3:15 pm" or "10 bis 11 Uhr". Either time may follow a date. */
export function splitRange(text: string): WrittenRange {
  const whole = { start: text, end: '' };
  if (text.length > limits.quotedLengthMax || endsWithOffset(text)) return whole;

  for (const { 0: separator, index } of text.matchAll(separatorPattern)) {
    const end = text.slice(index + separator.length);
    const start = withUnitOf(end, text.slice(0, index));
    if (isTime(start) && isTime(end)) return { start, end };
  }
  return whole;
}

/** A bare "12:30-01:00" is a range. An offset from UTC needs a date, seconds or a zone's name before it. */
function endsWithOffset(text: string): boolean {
  const { date, offsetMs } = splitTime(text);
  return offsetMs !== undefined && (date !== '' || /:\d\d:|UTC|GMT/i.test(text));
}

function isTime(text: string): boolean {
  const { date, clockMs } = splitTime(text);
  return clockMs !== undefined && (date === '' || dateReadings(date).size > 0);
}

/** The unit of the end holds for the start too, except that "11-1 pm" begins in the morning. */
function withUnitOf(end: string, start: string): string {
  const unit = unitPattern.exec(end);
  if (unit === null) return start;

  const withUnit = `${start} ${unit[0]}`;
  const { clockMs } = splitTime(withUnit);
  if (clockMs === undefined) return start;

  const crossesNoon = unit.groups?.half?.toLowerCase() === 'p' && clockMs > (splitTime(end).clockMs ?? 0);
  return crossesNoon ? `${start} am` : withUnit;
}
