import { InvalidInput } from 'holdfast/client';
import { DateTime } from 'luxon';

type Range = [from: string, to: string];

/** Reads a day's hours as typed. It refuses a start that may be meant for the afternoon. */
export function readTypedRanges(
  field: string,
  fields: Readonly<Record<string, string | undefined>>,
): Range[] {
  const refusal = (message: string): InvalidInput =>
    new InvalidInput('The hours were not saved.', [{ field, message }]);
  const parts = (fields[field] ?? '').replace(/\s/g, '').split(/[,;]/).filter(Boolean);

  return parts.map((part) => {
    const texts = part.split(/\p{Dash}/u);
    const [from, to, ...rest] = texts.map(timeIn);
    if (from === undefined || to === undefined || rest.length > 0)
      throw refusal('Write hours as 9:00-12:00, 13:00-17:00.');

    if (mayMeanAfternoon(texts[0] ?? '')) {
      const afternoon = `${Number.parseInt(from, 10) + 12}${from.slice(2)}`;
      throw refusal(`Write ${afternoon} for the afternoon, or ${from} for the early morning.`);
    }

    const end = to === '00:00' ? '24:00' : to;
    if (end <= from)
      throw refusal('Use the 24-hour clock. For a night, end at 24:00 and start the next day at 0:00.');
    return [from, end];
  });
}

/** An hour from 1 to 7 with neither a leading zero nor "am" or "pm". */
const mayMeanAfternoon = (text: string): boolean => /^[1-7]([:.]\d\d)?$/.test(text);

function timeIn(text: string): string | undefined {
  const readings = ['H:mm', 'H.mm', 'H', 'h:mma', 'ha'].map((format) =>
    DateTime.fromFormat(text, format, { zone: 'UTC', locale: 'en-US' }),
  );
  return readings.find((each) => each.isValid)?.toFormat('HH:mm');
}
