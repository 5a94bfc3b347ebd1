/** The units that a list of toys may give, beside a number or in the heading of its column. */

const currencyCodes = new Set(Intl.supportedValuesOf('currency'));
const currencySign = /^[A-Z]{0,2}(\p{Sc})$/u;
const currencyWords = new Map([
  ['dollar', '$'],
  ['euro', '€'],
]);

const cents = /^(¢|cents?|cts?)$/i;
/** These say that a number counts single toys, or is the price of one. */
const singleToys = /^(|each|(per )?(pcs?|pieces?|units?|items?|toys?)|stock)$/i;

export const isCents = (unit: string): boolean => cents.test(unit);

export const isPlain = (unit: string): boolean => singleToys.test(unit);

/** Returns the sign or the ISO 4217 code that `unit` gives, or undefined if it is no currency. */
export function currencyOf(unit: string): string | undefined {
  if (isCents(unit)) return undefined;
  if (currencySign.test(unit)) return unit;
  if (currencyCodes.has(unit.toUpperCase())) return unit.toUpperCase();
  return currencyWords.get(unit.toLowerCase().replace(/s$/, ''));
}

/** Whether two currencies can be the same, as `$` and `USD` can. */
export function canBeSameCurrency(one: string, other: string): boolean {
  return one === other || one === signOf(other) || other === signOf(one);
}

function signOf(currency: string): string | undefined {
  if (!currencyCodes.has(currency)) return currencySign.exec(currency)?.[1];

  const format = new Intl.NumberFormat('en', {
    style: 'currency',
    currency,
    currencyDisplay: 'narrowSymbol',
  });
  return format.formatToParts(1).find(({ type }) => type === 'currency')?.value;
}
