import type { CountryCode } from 'libphonenumber-js';
import { refusalError } from '../responses.ts';

// The library is loaded on first use, because its numbering plans would add to an idle shop's memory.

export async function requireCountry(code: string): Promise<void> {
  const { isSupportedCountry } = await import('libphonenumber-js');
  if (!isSupportedCountry(code)) throw refusalError('unknown_country', code);
}

/** Gives all spellings of a number its E.164 form, and any other text undefined. */
export type PhoneReader = (text: string) => string | undefined;

export async function phoneReaderFor(country: string | undefined): Promise<PhoneReader> {
  const { parsePhoneNumberFromString } = await import('libphonenumber-js');
  const callingCode = await callingCodeOf(country);

  return (text) => {
    // Spreadsheets and exports drop the plus sign.
    const mayLackPlus = callingCode !== '' && text.startsWith(callingCode);
    const international = mayLackPlus ? parsePhoneNumberFromString(`+${text}`) : undefined;
    if (international?.isValid()) return international.number;

    const phone = parsePhoneNumberFromString(text, country as CountryCode | undefined);
    return phone?.isPossible() ? phone.number : undefined;
  };
}

/** It is empty for a shop that has no country. */
export async function callingCodeOf(country: string | undefined): Promise<string> {
  const { getCountryCallingCode, isSupportedCountry } = await import('libphonenumber-js');
  return country !== undefined && isSupportedCountry(country) ? getCountryCallingCode(country) : '';
}
