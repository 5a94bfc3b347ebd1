/** The units that a list of toys may give, beside a number or in the heading of its column. */

const currencyCodes = new Set(Intl.supportedValuesOf('currency'));
const currencySign = /^[A-Z]{0,2}(\p{Sc})$/u;
const currencyWords = new Map([
  ['dollar', '$'],
  ['euro', '€'],
  ['kr', 'kr'],
  ['zł', 'zł'],
  ['kč', 'Kč'],
]);

const cents = /^(¢|cents?|cts?)\.?$/i;
/** These say that a number counts single toys, or is the price of one. */
const singleToys = /^(|each|(per )?(pcs?|pieces?|units?|items?|toys?)|stock)\.?$/i;

/** These words of a heading say which price or stock is meant, and leave its unit as it is. */
const remarkWords = new Set([
  ...[
    'incl',
    'inc',
    'including',
    'excl',
    'exc',
    'ex',
    'excluding',
    'with',
    'without',
    'plus',
    'before',
    'after',
  ],
  ...['vat', 'gst', 'tax', 'taxes', 'included', 'excluded', 'net', 'gross'],
  ...['retail', 'list', 'sale', 'sales', 'selling', 'regular', 'current', 'rrp', 'msrp'],
  ...['available', 'left', 'remaining', 'initial', 'stock', 'on', 'hand', 'in'],
  ...['each', 'per', 'pc', 'pcs', 'piece', 'pieces', 'unit', 'units', 'item', 'items', 'toy', 'toys'],
]);
const taxRate = /[\d.,]+\s*%(?=\s*(vat|gst|tax))|(?<=(vat|gst|tax)\s*)[\d.,]+\s*%/gi;

/** Returns the unit in what a heading adds to its name: `EUR` for `EUR, incl. 19% VAT`. */
export function withoutRemarks(addition: string): string {
  const words = addition.replace(taxRate, ' ').split(/[\s,;/()]+|\.(?!\d)/);
  return words.filter((word) => word !== '' && !remarkWords.has(word.toLowerCase())).join(' ');
}

export const isCents = (unit: string): boolean => cents.test(unit);

export const isPlain = (unit: string): boolean => singleToys.test(unit);

/** Returns the sign or the ISO 4217 code that `unit` gives, or undefined if it is no currency. */
export function currencyOf(unit: string): string | undefined {
  if (isCents(unit)) return undefined;
  if (currencySign.test(unit)) return unit;
  if (currencyCodes.has(unit.toUpperCase())) return unit.toUpperCase();
  return currencyWords.get(unit.normalize('NFC').toLowerCase().replace(/[s.]$/, ''));
}

/** Whether two currencies can be the same, as `$`, `US$` and `USD` can. */
export function canBeSameCurrency(one: string, other: string): boolean {
  return one === other || isSignOf(one, other) || isSignOf(other, one);
}

/** The letters in front of a sign name the country, as the first two of a code do. */
function isSignOf(sign: string, currency: string): boolean {
  if (sign === signOf(currency)) return true;

  const bare = currencySign.exec(sign)?.[1];
  return (
    bare !== undefined && bare === signOf(currency) && currency.startsWith(sign.slice(0, -bare.length))
  );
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
