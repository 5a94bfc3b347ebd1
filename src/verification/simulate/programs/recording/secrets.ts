import { fieldNamesInJsonPath, jsonLeavesOf } from '../../calls/values.ts';
import type { RecordedHttpExchange } from './har.ts';

const typedSecret = /pass(w|phrase|code|$)|pwd|^(otp|pin|cv[cv])$|card.?num/;
const issuedSecret = /secret|token|auth(?!or(?!iz))|jwt|session|credential|signature|[cx]srf|key$/;
const secretName = new RegExp(`${typedSecret.source}|${issuedSecret.source}`, 'i');
const secretLengthMin = 3;
/** A report may truncate a long value, so a secret is also recognized by this many leading characters. */
const prefixLength = 12;

const literally = (text: string): string =>
  text.replaceAll(/[^\w]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Returns the function that hides a recording's credentials in a text. */
export function createRedactor(exchanges: readonly RecordedHttpExchange[]): (text: string) => string {
  const secrets = jsonLeavesOf(exchanges)
    .filter(
      (leaf) =>
        fieldNamesInJsonPath(leaf).includes('cookies') ||
        secretName.test(fieldNamesInJsonPath(leaf).at(-1) ?? ''),
    )
    .filter(({ value }) => typeof value === 'string' || typeof value === 'number')
    .map(({ value }) => String(value).replace(/^(Bearer|Basic|Token) /i, ''))
    .filter((secret) => secret.length >= secretLengthMin);
  if (secrets.length === 0) return (text) => text;

  const spellings = secrets.flatMap((secret) => [
    secret,
    JSON.stringify(secret).slice(1, -1),
    encodeURIComponent(secret.toWellFormed()),
    new URLSearchParams({ '': secret }).toString().slice(1),
  ]);
  const longestFirst = [...new Set(spellings)].sort((a, b) => b.length - a.length);

  // A short secret is hidden only as a whole word, because it may occur by chance within other text.
  const whole = longestFirst.map((each) =>
    each.length < prefixLength ? `(?<![a-zA-Z\\d])${literally(each)}(?![a-zA-Z\\d])` : literally(each),
  );
  const truncated = longestFirst
    .filter((each) => each.length > prefixLength)
    .map((each) => `${literally(each.slice(0, prefixLength))}[\\w.%+/=-]*`);

  const pattern = new RegExp([...whole, ...truncated].join('|'), 'g');
  return (text) => text.replace(pattern, '[hidden]');
}
