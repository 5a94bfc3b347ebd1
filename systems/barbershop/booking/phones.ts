import type { CountryCode } from 'libphonenumber-js';
import { refusalError } from '../responses.ts';

// The library is loaded on first use, because its numbering plans would add to an idle shop's memory.

export async function requireCountry(code: string): Promise<void> {
  const { isSupportedCountry } = await import('libphonenumber-js');
  if (!isSupportedCountry(code)) throw refusalError('unknown_country', code);
}

/** Returns a function that gives all spellings of a number its E.164 form, and any other text undefined. */
export async function phoneReaderFor(
  country: string | undefined,
): Promise<(text: string) => string | undefined> {
  const { parsePhoneNumberFromString } = await import('libphonenumber-js');
  return (text) => {
    const phone = parsePhoneNumberFromString(text, country as CountryCode | undefined);
    return phone?.isPossible() ? phone.number : undefined;
  };
}
