import { HoldfastError } from 'holdfast/std';

/** Parses and validates requests. */

/** One slash at the end is ignored everywhere, in a query too; one that belongs to a name comes as %2F. */
function queryOf(url: string): string | undefined {
  const at = url.indexOf('?');
  return at < 0 ? undefined : url.slice(at + 1).replace(/\/$/, '');
}

/** Of `?Tux`: the first part of the query, whatever it contains. */
export function plainQuery(url: string): string {
  return decoded(queryOf(url)?.split('&', 1)[0] ?? '');
}

/** Of `?<parameter>=Tux`, else of `?Tux`. Empty when there is none. */
export function nameInQuery(url: string, parameter = 'name'): string {
  const named = queryOf(url)
    ?.split('&')
    .find((part) => part.startsWith(`${parameter}=`));
  return named === undefined ? plainQuery(url) : decoded(named.slice(parameter.length + 1));
}

/** The whole address was found to be valid percent-encoding before. */
const decoded = (text: string): string => decodeURIComponent(text.replaceAll('+', ' '));

/** A whole number of pieces, 1 or more, as JSON has it. More than can be counted is more than in stock. */
export function quantityOf(value: unknown): number {
  if (Number.isInteger(value) && (value as number) >= 1) {
    return Math.min(value as number, Number.MAX_SAFE_INTEGER);
  }
  throw new HoldfastError('invalid_argument', 'quantity must be a whole number, 1 or more');
}

/** The same in a path. */
export function quantityIn(text: string): number {
  return quantityOf(/^\d+$/.test(text) ? Math.min(Number(text), Number.MAX_SAFE_INTEGER) : undefined);
}

const anyNumber = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;

/** An order's number; undefined for one that no order can have. Throws `invalid_argument` for no number. */
export function orderNumberIn(text: string): number | undefined {
  if (!anyNumber.test(text))
    throw new HoldfastError('invalid_argument', 'the order number must be a number');
  const number = Number(text);
  return /^\d+$/.test(text) && Number.isSafeInteger(number) ? number : undefined;
}

export interface Purchase {
  readonly name: string;
  readonly quantity: number;
}

/** Reads a body that has the product's name under `key`. */
export function purchaseIn(body: unknown, key: 'name' | 'toy' = 'name'): Purchase {
  const { [key]: name, quantity } = fieldsIn(body, `{"${key}":"Tux","quantity":1}`);
  if (typeof name !== 'string') throw new HoldfastError('invalid_argument', `${key} must be a text`);
  return { name, quantity: quantityOf(quantity) };
}

/** Reads a body that has only the quantity. */
export const quantityInBody = (body: unknown): number =>
  quantityOf(fieldsIn(body, '{"quantity":1}').quantity);

function fieldsIn(body: unknown, example: string): Readonly<Record<string, unknown>> {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    throw new HoldfastError('invalid_argument', `the body must be a JSON object such as ${example}`);
  }
  return body as Readonly<Record<string, unknown>>;
}
